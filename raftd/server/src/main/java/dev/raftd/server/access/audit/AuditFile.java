package dev.raftd.server.access.audit;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Appends to a file, and renames it to `NAME.1` when it is full. `NAME.4` is the oldest. Confined to one thread at a time.
final class AuditFile {
    static final int FILES = 5;

    private final Disk directory;
    private final String name;
    private final long fileBytesMax;
    private @Nullable DiskFile file;
    private long fileBytes;

    AuditFile(Disk directory, String name, long sizeBytesMax) {
        this.directory = directory;
        this.name = name;
        fileBytesMax = sizeBytesMax / FILES;
    }

    String path() {
        return directory.path(name);
    }

    DiskFile open() throws IOException {
        DiskFile opened = file;
        if (opened != null) {
            return opened;
        }
        opened = directory.open(name, names().contains(name) ? Disk.OpenMode.WRITE : Disk.OpenMode.CREATE);
        file = opened;
        fileBytes = opened.size();
        ByteBuffer last = ByteBuffer.allocate(1);
        if (fileBytes > 0 && opened.read(last, fileBytes - 1) == 1 && last.get(0) != '\n') {
            // a crash or a full disk left an incomplete line
            write(opened, new byte[]{'\n'});
        }
        return opened;
    }

    private Set<String> names() throws IOException {
        return directory.list().stream().map(Disk.FileSize::name).collect(Collectors.toSet());
    }

    /// Appends whole lines. After a failure, the caller must call [#close].
    void append(byte[] lines) throws IOException {
        // another program may have truncated the file
        fileBytes = open().size();
        if (fileBytes > 0 && fileBytes + lines.length > fileBytesMax) {
            rotate();
        }
        write(open(), lines);
    }

    private void write(DiskFile to, byte[] bytes) throws IOException {
        for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining();) {
            fileBytes += to.write(rest, fileBytes);
        }
    }

    private void rotate() throws IOException {
        close();
        Set<String> existing = names();
        for (int age = FILES - 1; age > 0; age--) {
            String newer = age == 1 ? name : name + "." + (age - 1);
            if (existing.contains(newer)) {
                directory.rename(newer, name + "." + age);
            }
        }
    }

    void close() throws IOException {
        DiskFile closed = file;
        file = null;
        if (closed != null) {
            closed.close();
        }
    }
}
