package dev.raftd.server.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A directory in the heap, for a few small files that need not survive the process. Thread-safe.
@NullMarked
public final class MemoryDisk implements Disk {
    private final Map<String, MemoryFile> files = new ConcurrentSkipListMap<>();
    private final Map<String, Disk> directories = new ConcurrentHashMap<>();

    @Override
    public DiskFile open(String name, OpenMode mode) throws IOException {
        if (mode == OpenMode.CREATE) {
            files.put(name, new MemoryFile());
        }
        return existing(name, files.get(name));
    }

    private static MemoryFile existing(String name, @Nullable MemoryFile file) throws IOException {
        if (file == null) {
            throw new NoSuchFileException(name);
        }
        return file;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        files.put(to, existing(from, files.remove(from)));
    }

    @Override
    public void delete(String name) {
        files.remove(name);
    }

    @Override
    public boolean hasHardLinks(String name) {
        return false;
    }

    @Override
    public @Nullable Object fileKey(String name) {
        return files.get(name);
    }

    @Override
    public List<FileSize> list() {
        return files.entrySet().stream().map(file -> new FileSize(file.getKey(), file.getValue().size())).toList();
    }

    @Override
    public void sync() {}

    @Override
    public Disk directory(String name) {
        return directories.computeIfAbsent(name, _ -> new MemoryDisk());
    }

    @Override
    public long freeBytes() {
        return Integer.MAX_VALUE;
    }

    @Override
    public Closeable lock(String name) {
        return () -> {};
    }

    @Override
    public String path(String name) {
        return "memory:" + name;
    }

    private static final class MemoryFile implements DiskFile {
        private byte[] bytes = {};

        @Override
        public synchronized int write(ByteBuffer buffer, long offset) {
            int length = buffer.remaining();
            if (offset + length > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.toIntExact(offset + length));
            }
            buffer.get(bytes, (int) offset, length);
            return length;
        }

        @Override
        public synchronized int read(ByteBuffer buffer, long offset) {
            if (offset >= bytes.length) {
                return -1;
            }
            int length = Math.min(buffer.remaining(), bytes.length - (int) offset);
            buffer.put(bytes, (int) offset, length);
            return length;
        }

        @Override
        public synchronized void truncate(long sizeBytes) {
            bytes = Arrays.copyOf(bytes, (int) Math.min(sizeBytes, bytes.length));
        }

        @Override
        public synchronized long size() {
            return bytes.length;
        }

        @Override
        public void sync() {}

        @Override
        public void close() {}
    }
}
