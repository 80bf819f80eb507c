package dev.raftd.recording;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The fields that a member adds to a MsgReadIndex outside the core.
final class ReadRequestsTest {
    private static final Message REQUEST = Message.builder(MessageType.MSG_READ_INDEX).from(2).to(1)
            .entries(List.of(Entry.proposal(EntryType.NORMAL, new byte[]{7}))).build();

    @Test
    void aReceivedRequestMatchesTheSentOneDespiteItsTerm() {
        assertThat(MessageSummary.of(REQUEST.toBuilder().logTerm(5).build())).isEqualTo(MessageSummary.of(REQUEST));
    }

    @Test
    void aRedactedRequestKeepsOnlyTheLengthOfItsPayload() {
        ByteWriter redacted = new RedactingWriter(64);
        redacted.message(REQUEST.toBuilder().context("alice".getBytes(StandardCharsets.UTF_8)).build());
        ByteWriter expected = new ByteWriter(64);
        expected.message(REQUEST.toBuilder().context(new byte[5]).build());
        assertThat(redacted.toBytes()).isEqualTo(expected.toBytes());
    }
}
