package dev.raftd.server.store.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.kv.CommandCodec.DecodedEntry;
import dev.raftd.server.store.kv.FollowCommand.AdvanceSwitch;
import dev.raftd.server.store.kv.FollowCommand.RequestSwitch;
import dev.raftd.server.store.kv.FollowState.Phase;
import dev.raftd.server.store.kv.SwitchAttempt.SwitchStep;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// The bytes of [FormatLevel#SWITCH], which must never change.
final class SwitchFormatTest {
    private static final RequestSwitch OPTIONS = new RequestSwitch(0x2122_2324_2526_2728L, true, false, 300);
    /// The sequence number, the incarnation and the member, then no request id.
    private static final String HEADER = "0300000000000000 0200000000000000 01 00";

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }

    private static Proposal proposal(FollowCommand command) {
        return new Proposal(new ProposalOrigin(1, 2, 3), null, command);
    }

    static List<Arguments> commands() {
        return List.of(Arguments.of(new FollowCommand.SetForwarding(true), "23", "01", "follow forward"),
                Arguments.of(new FollowCommand.SetForwarding(false), "23", "00", "follow forward --off"),
                Arguments.of(OPTIONS, "24", "2827262524232221 01 00 ac02", "follow switch --dry-run"),
                Arguments.of(new RequestSwitch(1, false, true, 2), "24", "0100000000000000 00 01 02", "follow switch --skip-client-check"),
                Arguments.of(new AdvanceSwitch(4, 5, SwitchStep.DONE, "ok", 7, 300), "25", "04 05 06 026f6b 07 ac02",
                        "switch done: \"ok\""),
                Arguments.of(new FollowCommand.NoteStrayWrites(4, 5, "ü"), "26", "04 05 02c3bc",
                        "the fenced source has moved to revision 5"),
                Arguments.of(new FollowCommand.FinishSwitch(), "27", "", "follow finish"));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void aCommandHasFixedBytesAndNoOtherLengthDecodes(FollowCommand command, String kind, String fields, String text) {
        byte[] data = hex("07" + kind + HEADER + fields);
        assertThat(CommandCodec.encode(proposal(command), FormatLevel.SWITCH)).asHexString()
                .isEqualToIgnoringCase(HexFormat.of().formatHex(data));
        assertThat(((DecodedEntry.DecodedCommand) CommandCodec.decode(data)).proposal()).isEqualTo(proposal(command));
        assertThat(CommandText.of(command)).isEqualTo(text);
        for (int size = 0; size <= data.length + 1; size++) {
            assertThat(CommandCodec.decode(Arrays.copyOf(data, size)) instanceof DecodedEntry.Malformed).isEqualTo(size != data.length);
        }
        data[0] = FormatLevel.FOLLOW;
        assertThat(CommandCodec.isKnown(data)).isFalse();
    }

    @Test
    void anUnknownStepIsMalformed() {
        assertThat(CommandCodec.decode(hex("07 25" + HEADER + "04 05 07 00 00 00"))).isInstanceOf(DecodedEntry.Malformed.class);
    }

    @ParameterizedTest
    @CsvSource({"00, STANDBY", "01, STOPPED", "02, PROMOTED", "03, FORWARDING", "04, SWITCHING", "05, SWITCHED"})
    void theFirstRowKeepsTheLayoutOfLevelSix(String number, Phase phase) {
        Bytes row = Bytes.of(hex(number + "00 0900000000000000 01 0175 02 03 04 05 06 07"));
        FollowState state = new FollowState(phase, "", new FollowState.Contact(9, List.of("u"), 2, 3, 4), new FollowState.Peaks(5, 6), 7,
                null, null);
        assertThat(FollowCodec.row(state.with(attempt(SwitchStep.DONE)))).isEqualTo(row);
        assertThat(FollowCodec.state(row, null)).isEqualTo(state);
    }

    @ParameterizedTest
    @CsvSource({"00, CHECKING", "01, READY", "02, REFUSED", "03, PAUSING", "04, UNDOING", "05, UNDONE", "06, DONE"})
    void theRowOfAnAttemptHasFixedBytes(String number, SwitchStep step) {
        Bytes row = Bytes.of(hex("0a 0b 2827262524232221 01 00 ac02" + number + "01 026f6b 0c 0d 0e 0f 016b"));
        assertThat(FollowCodec.row(attempt(step))).isEqualTo(row);
        Bytes first = Bytes.of(hex("00 00 0900000000000000 00 00 00 00 00 00 00"));
        assertThat(FollowCodec.state(first, row).attempt()).isEqualTo(attempt(step));
    }

    private static SwitchAttempt attempt(SwitchStep step) {
        return new SwitchAttempt(10, 11, OPTIONS, step, true, "ok", new SwitchAttempt.Takeover(12, 13, 14, 15, "k"));
    }
}
