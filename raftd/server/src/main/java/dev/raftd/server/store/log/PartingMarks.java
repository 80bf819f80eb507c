package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskException;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.DiskIo;
import dev.raftd.server.base.disk.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Remembers, for each peer, where this member's history may have parted from that peer's: at the first start since they last accepted
/// each other. A volume that goes back takes this file with it, so the mark is never later than the rollback. Thread-safe.
///
/// Each line of `wal/marks` has a name, and a term and an index:
///
///     directory 0 0     where the log began
///     others 0 0        the mark for the peers without a line
///     2 7 4711          the mark for member 2
///     3 met             the last process has met member 3, so the next start is its mark
public final class PartingMarks {
    private static final String FILE = "marks";
    private static final String DIRECTORY = "directory";
    private static final String OTHERS = "others";
    /// Release 0.6.0 stored such a file once a peer's claim had found this member with writes.
    private static final String DISPUTE_PREFIX = "disputed-by-";
    private static final Pattern LINE = Pattern.compile("(directory|others|\\d{1,20}) (?:met|(\\d{1,18}) (\\d{1,18}))");

    /// The term of a member, and the end of its log, at a start.
    public record Mark(long term, long index) {
        public static final Mark ORIGIN = new Mark(0, 0);

        /// Whether the member got an entry after the mark. An entry of a later term may have replaced one before it.
        public boolean precedes(long entryTerm, long entryIndex) {
            return entryTerm > term || entryIndex > index;
        }
    }

    private final Disk wal;
    private final Map<String, Mark> marks = new TreeMap<>();
    private final Set<String> met = new HashSet<>();
    private Mark start = Mark.ORIGIN;
    private @Nullable String stored;

    PartingMarks(Disk wal) {
        this.wal = wal;
    }

    /// Whether the last process on a directory that is not open has run apart from a peer that it knew.
    ///
    /// @throws StorageException IO
    public static boolean hasRunApart(Disk root) {
        try {
            PartingMarks found = new PartingMarks(root.directory(DataDir.WAL));
            found.read();
            return found.marks.keySet().stream().anyMatch(PartingMarks::isPeer);
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + root.path(DataDir.WAL));
        }
    }

    private static boolean isPeer(String name) {
        return !name.equals(DIRECTORY) && !name.equals(OTHERS);
    }

    private void read() throws IOException {
        wal.list().stream().map(Disk.FileSize::name).filter(name -> name.startsWith(DISPUTE_PREFIX))
                .forEach(name -> marks.put(name.substring(DISPUTE_PREFIX.length()), Mark.ORIGIN));
        stored = DataDir.readNote(wal, FILE);
        for (Matcher line : String.valueOf(stored).lines().map(LINE::matcher).filter(Matcher::matches).toList()) {
            if (line.group(2) == null) {
                marks.remove(line.group(1));
                met.add(line.group(1));
            } else {
                marks.put(line.group(1), new Mark(Long.parseLong(line.group(2)), Long.parseLong(line.group(3))));
            }
        }
    }

    /// Call it once, before the member talks to its peers.
    ///
    /// @param hasEntries whether the log has entries, so that it has begun earlier
    /// @throws StorageException IO
    public synchronized void start(Mark now, boolean hasEntries) {
        try {
            read();
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + wal.path(FILE));
        }
        start = now;
        marks.putIfAbsent(DIRECTORY, hasEntries ? Mark.ORIGIN : now);
        marks.putIfAbsent(OTHERS, now);
        met.forEach(peer -> marks.put(peer, now));
        met.clear();
        store();
    }

    /// The mark for a peer that knows this member with another directory.
    public synchronized Mark ofDirectory() {
        return marks.getOrDefault(DIRECTORY, Mark.ORIGIN);
    }

    public synchronized Mark of(long peer) {
        return hasMet(peer) ? start : marks.getOrDefault(Long.toUnsignedString(peer), marks.getOrDefault(OTHERS, start));
    }

    /// Whether this process has accepted the peer, and has had no dispute with it since.
    public synchronized boolean hasMet(long peer) {
        return met.contains(Long.toUnsignedString(peer));
    }

    /// @param isRemoved selects the peers to forget
    /// @throws StorageException IO
    public synchronized void met(long peer, LongPredicate isRemoved) {
        if (met.add(Long.toUnsignedString(peer))) {
            marks.keySet().removeIf(name -> met.contains(name) || (isPeer(name) && isRemoved.test(Long.parseUnsignedLong(name))));
        }
        store();
    }

    /// Keeps the present mark for the next process.
    ///
    /// @throws StorageException IO
    public synchronized void parted(long peer) {
        marks.put(Long.toUnsignedString(peer), of(peer));
        met.remove(Long.toUnsignedString(peer));
        store();
    }

    /// On a full disk, the next call tries again.
    private void store() {
        Map<String, String> lines = new TreeMap<>();
        marks.forEach((name, mark) -> lines.put(name, mark.term + " " + mark.index));
        met.forEach(name -> lines.put(name, "met"));
        String text = lines.entrySet().stream().map(line -> line.getKey() + " " + line.getValue()).collect(Collectors.joining("\n"));
        if (text.equals(stored)) {
            return;
        }
        String temporary = FILE + DiskIo.TEMPORARY_SUFFIX;
        try {
            try (DiskFile file = wal.open(temporary, Disk.OpenMode.CREATE)) {
                DiskIo.write(file, ByteBuffer.wrap((text + "\n").getBytes(StandardCharsets.US_ASCII)), 0);
                file.sync();
            }
            wal.rename(temporary, FILE);
            wal.sync();
            stored = text;
        } catch (IOException e) {
            if (!DiskException.isNoSpace(e)) {
                throw StorageException.of(e, "cannot write " + wal.path(FILE));
            }
        }
    }
}
