package dev.raftd.server.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.base.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskIoTest {
    /// Records its size at each sync, and discards the data.
    private static final class CountingFile implements DiskFile {
        private final List<Long> syncedSizes = new ArrayList<>();
        private long sizeBytes;

        @Override
        public int write(ByteBuffer buffer, long offset) {
            int count = buffer.remaining();
            buffer.position(buffer.limit());
            sizeBytes = offset + count;
            return count;
        }

        @Override
        public int read(ByteBuffer buffer, long offset) {
            return -1;
        }

        @Override
        public void truncate(long newBytes) {
            sizeBytes = newBytes;
        }

        @Override
        public long size() {
            return sizeBytes;
        }

        @Override
        public void sync() {
            syncedSizes.add(sizeBytes);
        }

        @Override
        public void close() {}
    }

    @Test
    void aLargeFileIsSyncedInPieces() throws IOException {
        CountingFile file = new CountingFile();
        Pacer.none().preallocate(file, 5 << 20);
        assertThat(file.syncedSizes).containsExactly(2L << 20, 4L << 20, 5L << 20);
    }

    @Test
    void aFileForACatchUpIsSyncedInLargerPieces() throws IOException {
        CountingFile file = new CountingFile();
        Pacer.forCatchUp().preallocate(file, 17 << 20);
        assertThat(file.syncedSizes).containsExactly(8L << 20, 16L << 20, 17L << 20);
    }
}
