package dev.raftd.simulation.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// `PROMISE_DURABLE` relies on [SimFile#isDirty]: it must be true exactly if a power cut can lose written bytes.
final class SimFileTest {
    private static final int SECTORS = 8;

    private final SimFile file = new SimFile(new byte[SECTORS * SimFile.SECTOR]);

    private void write(int sector, int sectors, int value) {
        byte[] bytes = new byte[sectors * SimFile.SECTOR];
        Arrays.fill(bytes, (byte) value);
        file.write(sector * SimFile.SECTOR, ByteBuffer.wrap(bytes), bytes.length);
    }

    private void lose(int sector, int sectors) {
        write(sector, sectors, 1);
        file.failSync();
    }

    private void writeAgain(int sector, int sectors) {
        write(sector, sectors, 1);
        file.sync();
    }

    /// A sync fails at the end of a segment. The file is recycled, and another sync fails near its start.
    @Test
    void aRepairedLossDoesNotCountAgainAfterASecondOne() {
        lose(7, 1);
        writeAgain(7, 1);
        lose(1, 2);
        writeAgain(1, 2);
        assertThat(file.isDirty()).isFalse();
    }

    @Test
    void aLossCountsUntilAllOfItIsWrittenAgainOrTruncated() {
        lose(2, 3);
        file.sync();
        assertThat(file.isDirty()).as("after a repeated sync").isTrue();
        writeAgain(2, 1);
        assertThat(file.isDirty()).isTrue();
        file.truncate(4 * SimFile.SECTOR);
        file.sync();
        assertThat(file.isDirty()).isTrue();
        writeAgain(3, 1);
        assertThat(file.isDirty()).isFalse();
    }

    @Test
    void aFileIsDirtyExactlyIfAPowerCutChangesIt() {
        SplittableRandom random = new SplittableRandom(1);
        // each write has its own value, so that a lost one always differs from the durable data
        for (int value = 1; value < 256; value++) {
            int sector = random.nextInt(SECTORS);
            write(sector, 1 + random.nextInt(SECTORS - sector), value);
            if (random.nextInt(5) == 0) {
                file.failSync();
            }
            file.sync();
            boolean changes = !Arrays.equals(file.crash(random).content(), file.content());
            assertThat(file.isDirty()).as("after write %d", value).isEqualTo(changes);
        }
    }
}
