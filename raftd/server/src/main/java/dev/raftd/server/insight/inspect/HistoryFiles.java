package dev.raftd.server.insight.inspect;

import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.store.log.DataDir;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a member's history, such as its incidents, in its data directory, so that it survives a restart. These records are only for
/// display, so failures are logged and ignored. Thread-safe.
public final class HistoryFiles {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryFiles.class);
    /// Limits the disk traffic per file. A full incident file is written about every ten seconds.
    private static final int BYTES_PER_SECOND = 128 << 10;

    private final DataDir dir;
    private final Map<String, SavedRecords<?>> records;
    /// By file name, the last second in which [#saveDue] skips the file.
    private final Map<String, Long> pausedUntil = new HashMap<>();
    private long seconds;

    /// @param records the records to save, by file name
    public HistoryFiles(DataDir dir, Map<String, SavedRecords<?>> records) {
        this.dir = dir;
        this.records = records;
    }

    /// Reads what earlier processes saved.
    public void restore() {
        records.forEach((name, saved) -> {
            try {
                String text = dir.readNote(name);
                if (text != null && !saved.restore(text)) {
                    LOG.warn("the file '{}' in the data directory is damaged; part of this member's history is lost", name);
                }
            } catch (StorageException e) {
                LOG.warn("cannot read the {} that earlier processes saved: {}", name, e.getMessage());
            }
        });
    }

    /// Writes the files whose records have changed. If another thread is saving, waits for that thread and retries its failed
    /// writes.
    public synchronized void save() {
        records.forEach(this::save);
    }

    /// Called once a second. Writes a small file at once, so that it survives a crash, and a large one less often.
    public synchronized void saveDue() {
        seconds++;
        records.forEach((name, saved) -> {
            if (seconds > pausedUntil.getOrDefault(name, 0L)) {
                pausedUntil.put(name, seconds + save(name, saved) / BYTES_PER_SECOND);
            }
        });
    }

    /// Returns the length of the file's text, 0 if the records have not changed.
    private int save(String name, SavedRecords<?> saved) {
        String text = saved.unsaved();
        if (text == null) {
            return 0;
        }
        try {
            dir.writeNote(name, text);
        } catch (StorageException e) {
            saved.markUnsaved();
            LOG.debug("cannot write the {} to the data directory", name, e);
        }
        return text.length();
    }
}
