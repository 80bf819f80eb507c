package dev.raftd.server.replica.loop;

import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.store.members.MemberView;
import java.util.function.LongUnaryOperator;

/// Adds the last applied entry to pre-vote messages, so that members learn of a committed membership change without a leader. The core
/// reads these fields but does not write them, so its messages stay those of etcd.
public final class PreVoteHints {
    private PreVoteHints() {}

    /// Returns other messages as they are. Any thread.
    ///
    /// @param terms the term of an index; not positive if it is unknown
    public static Message add(Message m, MemberView view, LongUnaryOperator terms) {
        if (m.type() != MessageType.MSG_PRE_VOTE && m.type() != MessageType.MSG_PRE_VOTE_RESP) {
            return m;
        }
        long index = view.store().appliedIndex();
        long term = terms.applyAsLong(index);
        // a receiver that learned of a commit from a term after its own would acknowledge that index to a deposed leader with another log
        long receiverTermMin = m.reject() ? m.term() : m.term() - 1;
        if (term <= 0 || view.term() > receiverTermMin) {
            return m;
        }
        Message.MessageBuilder hinted = m.toBuilder().commit(index);
        return (m.type() == MessageType.MSG_PRE_VOTE ? hinted.rejectHint(term) : hinted.logTerm(term)).build();
    }
}
