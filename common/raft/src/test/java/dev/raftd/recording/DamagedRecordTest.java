package dev.raftd.recording;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Records whose content is damaged although their frame has the right checksum.
class DamagedRecordTest {
    /// The fields of a Ready before its entries: flags, term, vote, commit, read states and snapshot.
    private static final byte[] READY_START = new byte[6];

    private final ByteWriter ready = new ByteWriter(16);

    @ParameterizedTest
    @ValueSource(strings = {"", "80", "ffffffffffffffffffffff", "ffffffff07", "ffffffffffffffffff01", "0200"})
    void aBadLengthIsRefusedWithoutReadingTheNextRecord(String hex) {
        byte[] file = HexFormat.of().parseHex("0000" + hex + "00".repeat(16));
        int end = 2 + hex.length() / 2;
        assertThatThrownBy(new ByteReader(file, 2, end)::bytes).isInstanceOfSatisfying(RecordingException.class,
                e -> assertThat(e.offset()).isBetween(2L, (long) end));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4096, 10_000, Integer.MAX_VALUE})
    void anEntryOfAnyLengthIsRedactedWithoutAnArrayOfThatLength(int length) throws RecordingException {
        ready.raw(READY_START);
        ready.raw(new byte[]{1, 1, 0, 1, 1}); // a new list with one normal entry, its term and its index
        ready.number(length);
        int checksumAt = ready.reserve32();
        ready.raw(new byte[2]); // no committed entries, no messages
        CRC32C zeros = new CRC32C();
        byte[] block = new byte[1 << 20];
        for (long left = length; left > 0; left -= block.length) {
            zeros.update(block, 0, (int) Math.min(left, block.length));
        }
        byte[] redacted = redact();
        assertThat(new ByteReader(redacted, checksumAt, redacted.length).fixed32()).isEqualTo((int) zeros.getValue());
    }

    @Test
    void endlessResponsesAreRefused() {
        ready.raw(READY_START);
        ready.raw(new byte[2]); // no entries, no committed entries
        for (int depth = 0; depth < 100_000; depth++) {
            ready.number(1);
            ready.raw(new byte[13]); // the fields of a message before its responses
        }
        assertThatThrownBy(this::redact).isInstanceOf(RecordingException.class).hasMessage("responses are nested too deeply");
    }

    private byte[] redact() throws RecordingException {
        ByteWriter out = new ByteWriter(16);
        ReadyRedaction.copy(new ByteReader(ready.toBytes()), out);
        return out.toBytes();
    }
}
