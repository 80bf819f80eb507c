package dev.raftd.example;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.raftd.raft.*;
import dev.raftd.raftpb.*;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.*;
import java.util.*;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/// Keeps a member's state in memory, where the core reads it, and in the file `log`, which is a sequence of records:
///
///     length of the body | checksum of the body | checksum of these eight bytes | body
///
/// A body is a `MsgStorageAppend`, which holds a snapshot, entries and a hard state, so a Ready is stored whole or not at all.
/// Confined to one thread. **After an exception, end the process**: a second sync can succeed although the data is lost.
final class FileStore {
    private static final int HEADER_BYTES = 12;
    /// A member that lags behind the snapshot by no more than this gets entries instead.
    private static final int KEPT_ENTRIES = 20;

    private final MemoryStorage memory = new MemoryStorage();
    private final long id;
    private final Path file;
    /// A field, because the lock ends when its channel is garbage-collected.
    private final FileChannel lock;
    private FileChannel log;

    FileStore(long id, Path dir) throws IOException, CodecException {
        this.id = id;
        file = dir.toAbsolutePath().resolve("log");
        if (!Files.isDirectory(dir)) {
            if (Files.exists(dir) || !Files.isDirectory(dir.toAbsolutePath().getParent())) {
                throw new IOException("cannot create the directory " + dir + "; name a new directory inside an existing one");
            }
            Files.createDirectory(dir);
        }
        syncDirectory(dir.resolve(".."));
        lock = FileChannel.open(dir.resolve("lock"), CREATE, WRITE);
        if (lock.tryLock() == null) {
            throw new IOException("another process uses " + dir + "; give each member its own directory");
        }
        if (!Files.notExists(file)) { // if in doubt, fail to read the file rather than start empty
            replay(Files.readAllBytes(file));
        }
        log = rewrite(); // drops a torn tail, and syncs what the last process wrote but did not sync
    }

    Storage storage() {
        return memory;
    }

    Snapshot snapshot() {
        return memory.snapshot();
    }

    /// Returns when the Ready is durable. A new commit index alone need not be, so it waits for the next record.
    void save(Ready ready) throws IOException {
        remember(ready.snapshot(), ready.entries(), ready.hardState());
        if (!ready.snapshot().isEmpty()) {
            log.close();
            log = rewrite();
        } else if (ready.mustSync()) {
            append(log, Snapshot.EMPTY, ready.entries());
        }
    }

    /// Replaces the entries up to `index` with `data`, which is the state machine after applying them.
    void compact(long index, ConfState members, byte[] data) throws IOException {
        memory.createSnapshot(index, members, data);
        memory.compact(index - KEPT_ENTRIES);
        log.close();
        log = rewrite();
    }

    private void remember(Snapshot snapshot, List<Entry> entries, HardState state) {
        if (!snapshot.isEmpty()) {
            memory.applySnapshot(snapshot);
        }
        memory.append(entries);
        if (!state.isEmpty()) {
            memory.setHardState(state);
        }
    }

    /// The snapshot and the entries after it share one file, so a crash leaves either the old pair or the new one.
    private FileChannel rewrite() throws IOException {
        Path next = file.resolveSibling("log.next");
        FileChannel channel = FileChannel.open(next, CREATE, TRUNCATE_EXISTING, WRITE);
        List<Entry> entries = memory.entries(snapshot().metadata().index() + 1, memory.lastIndex() + 1, Config.NO_LIMIT);
        append(channel, snapshot(), Objects.requireNonNull(entries));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        syncDirectory(file.resolveSibling("."));
        return channel;
    }

    private void append(FileChannel channel, Snapshot snapshot, List<Entry> entries) throws IOException {
        HardState state = memory.initialState().hardState();
        byte[] body = Codec.encode(Message.builder(MessageType.MSG_STORAGE_APPEND).from(id).snapshot(snapshot).entries(entries)
                .term(state.term()).vote(state.vote()).commit(state.commit()).build());
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + body.length).putInt(body.length).putInt(checksum(body, 0, body.length));
        out.putInt(checksum(out.array(), 0, 8)).put(body).flip();
        while (out.hasRemaining()) {
            channel.write(out);
        }
        channel.force(true);
    }

    /// A torn tail is a record that the end of the file cuts short, or only zeros. Other damage may have hit acknowledged data.
    private void replay(byte[] bytes) throws IOException, CodecException {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int at = 0;
        while (bytes.length - at >= HEADER_BYTES && !onlyZeros(bytes, at)) {
            int length = in.getInt(at);
            checkIntact(length >= 0 && in.getInt(at + 8) == checksum(bytes, at, 8), at); // a damaged length must not look like a torn tail
            if (length > bytes.length - at - HEADER_BYTES) {
                break;
            }
            checkIntact(in.getInt(at + 4) == checksum(bytes, at + HEADER_BYTES, length), at);
            Message m = Codec.decodeMessage(bytes, at + HEADER_BYTES, length);
            if (m.from() != id) {
                throw new IOException(file + " belongs to member " + m.from() + ", not " + id + "; check the arguments");
            }
            remember(Objects.requireNonNull(m.snapshot()), m.entries(), new HardState(m.term(), m.vote(), m.commit()));
            at += HEADER_BYTES + length;
        }
        checkIntact(at > 0, at); // the first record was synced before the file got its name
        if (at < bytes.length) {
            System.err.println("cutting off a torn tail of " + (bytes.length - at) + " bytes");
        }
    }

    private void checkIntact(boolean intact, int at) throws IOException {
        if (!intact) {
            throw new IOException(file + " is damaged in the record at byte " + at + "; this member must not rejoin its group");
        }
    }

    private static boolean onlyZeros(byte[] bytes, int from) {
        return IntStream.range(from, bytes.length).allMatch(i -> bytes[i] == 0);
    }

    private static int checksum(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }

    private static void syncDirectory(Path dir) throws IOException {
        try (FileChannel channel = FileChannel.open(dir)) {
            channel.force(true);
        }
    }
}
