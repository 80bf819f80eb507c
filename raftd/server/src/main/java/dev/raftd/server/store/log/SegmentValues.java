package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.DiskIo;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.Damage;
import java.io.IOException;
import java.nio.ByteBuffer;

/// A segment that is retained for reading values.
record SegmentValues(StableLog log, Segment segment) implements ValueFile {
    @Override
    public void read(long offset, byte[] into, int at, int size) {
        try {
            if (DiskIo.read(segment.file(), ByteBuffer.wrap(into, at, size), offset) < size) {
                throw damaged(offset, "the file ends inside a value");
            }
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + segment.path());
        }
    }

    @Override
    public StorageException damaged(long offset, String problem) {
        return StorageException.corrupt(new Damage(segment.path(), offset, segment.header().before().index() + 1, Damage.UNKNOWN), problem);
    }

    @Override
    public long sizeBytes() {
        return segment.header().sizeBytes();
    }

    @Override
    public void close() {
        if (log.dropReference(segment)) {
            LogReads.close(segment);
        }
    }
}
