package dev.raftd.recording;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import org.junit.jupiter.api.Test;

class MessageSummaryTest {
    @Test
    void aReceivedPreVoteMessageMatchesTheOneInTheSendersReady() {
        Message request = Message.builder(MessageType.MSG_PRE_VOTE).from(1).to(2).term(4).logTerm(3).index(9).build();
        assertThat(MessageSummary.of(request.toBuilder().commit(8).rejectHint(3).build())).isEqualTo(MessageSummary.of(request));
        assertThat(MessageSummary.of(request.toBuilder().logTerm(2).build())).isNotEqualTo(MessageSummary.of(request));

        Message response = Message.builder(MessageType.MSG_PRE_VOTE_RESP).from(2).to(1).term(4).build();
        assertThat(MessageSummary.of(response.toBuilder().commit(8).logTerm(3).build())).isEqualTo(MessageSummary.of(response));
    }
}
