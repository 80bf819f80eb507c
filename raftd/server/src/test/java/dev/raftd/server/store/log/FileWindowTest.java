package dev.raftd.server.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.base.disk.DiskFile;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileWindowTest {
    private static final int PARTS = 20;

    private long readBytes;

    /// A file in which each byte is the number of its sector.
    private DiskFile file() {
        return (DiskFile) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{DiskFile.class}, (_, _, arguments) -> {
            ByteBuffer into = (ByteBuffer) arguments[0];
            int bytes = into.remaining();
            for (long offset = (long) arguments[1]; into.hasRemaining(); offset++) {
                into.put(sector(offset));
            }
            readBytes += bytes;
            return bytes;
        });
    }

    private static byte sector(long offset) {
        return (byte) (offset / SegmentFormat.SECTOR_BYTES);
    }

    @ParameterizedTest
    @ValueSource(ints = {4 << 10, 130 << 10, 257 << 10, 1 << 20})
    void aScanOfHeadersAndBodiesReadsTheFileAboutOnce(int partBytes) throws IOException {
        long sizeBytes = (long) PARTS * partBytes;
        FileWindow window = new FileWindow(file(), sizeBytes);
        for (long offset = 0; offset < sizeBytes; offset += partBytes) {
            int header = window.at(offset, SegmentFormat.SECTOR_BYTES);
            assertThat(window.buffer().get(header)).isEqualTo(sector(offset));
            int last = window.at(offset + BatchHeader.BYTES, partBytes - BatchHeader.BYTES) + partBytes - BatchHeader.BYTES - 1;
            assertThat(window.buffer().get(last)).isEqualTo(sector(offset + partBytes - 1));
        }
        assertThat(readBytes).isLessThan(sizeBytes * 11 / 10);
    }
}
