package dev.raftd.server;

import dev.raftd.server.inspect.SavedRecords;
import dev.raftd.server.storage.DataDir;
import dev.raftd.server.storage.StorageException;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a member's history, such as its incidents, in its data directory, so that it survives a restart. These records are only for
/// display, so failures are logged and ignored. Thread-safe.
final class HistoryFiles {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryFiles.class);

    private final DataDir dir;
    private final Map<String, SavedRecords<?>> records;

    /// @param records the records to save, by file name
    HistoryFiles(DataDir dir, Map<String, SavedRecords<?>> records) {
        this.dir = dir;
        this.records = records;
    }

    /// Reads what earlier processes saved.
    void restore() {
        records.forEach((name, saved) -> {
            try {
                String text = dir.readNote(name);
                if (text != null) {
                    saved.restore(text);
                }
            } catch (StorageException e) {
                LOG.warn("cannot read the {} that earlier processes saved: {}", name, e.getMessage());
            }
        });
    }

    /// Writes the files whose records have changed. If another thread is saving, waits for that thread and retries its failed
    /// writes.
    synchronized void save() {
        records.forEach((name, saved) -> {
            String text = saved.unsaved();
            try {
                if (text != null) {
                    dir.writeNote(name, text);
                }
            } catch (StorageException e) {
                saved.markUnsaved();
                LOG.debug("cannot write the {} to the data directory", name, e);
            }
        });
    }
}
