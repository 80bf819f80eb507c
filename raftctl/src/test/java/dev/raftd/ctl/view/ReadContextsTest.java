package dev.raftd.ctl.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.MemberIds;
import dev.raftd.raft.Describe;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReadContextsTest {
    @Test
    void decodesAContextWhateverItsEscapesAre() {
        Random random = new Random(1);
        for (long number = 1; number < 5_000; number++) {
            long member = random.nextLong();
            byte[] context = ByteBuffer.allocate(24).putLong(member).putLong(random.nextLong()).putLong(number).array();
            String start = "Messages:\n1->2 MsgReadIndexResp Term:2 Log:0/7 Entries:[0/0 EntryNormal ";
            assertThat(ReadContexts.describe(start + Describe.quoted(context) + "]\n"))
                    .isEqualTo(start + "read #" + number + " of " + MemberIds.member(member) + "]\n");
        }
    }

    @Test
    void decodesEachReadState() {
        String start = "[0 0 0 0 0 0 0 2 9 9 9 9 9 9 9 200 0 0 0 0 0 0 ";
        assertThat(ReadContexts.describe("ReadStates [{7 " + start + "0 255]} {8 " + start + "1 0]}]\n"))
                .isEqualTo("ReadStates [{read #255 of member 2 at index 7} {read #256 of member 2 at index 8}]\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ReadStates [{3 [114]}]", "2->1 MsgReadIndex Term:0 Log:0/0 Entries:[0/0 EntryNormal \"$1\\x00\"]",
            "2->1 MsgReadIndex Term:0 Log:0/0 Entries:[0/0 EntryNormal \"\\q\"]",
            "2->1 MsgProp Term:0 Log:0/0 Entries:[0/0 EntryNormal \"123456781234567812345678\"]",
            "2/9 EntryNormal put \"k\" \"ReadStates [{7 [0 0 0 0 0 0 0 2 9 9 9 9 9 9 9 9 0 0 0 0 0 0 0 1]}]\""})
    void leavesOtherTextUnchanged(String text) {
        assertThat(ReadContexts.describe(text)).isEqualTo(text);
    }
}
