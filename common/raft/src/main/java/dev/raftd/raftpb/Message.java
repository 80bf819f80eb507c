package dev.raftd.raftpb;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A message between nodes, or between a node and its storage threads. The type determines the meaning of the other fields.
///
/// @param logTerm    MsgApp: term of the entry before the first one; votes: term of the candidate's last entry; MsgPreVoteResp: term of `commit`
/// @param index      MsgApp: index before the first entry; MsgAppResp: the index matched or rejected
/// @param commit     the sender's commit index, limited to what the receiver may use
/// @param snapshot   MsgSnap, and MsgStorageAppend with a snapshot to install
/// @param rejectHint MsgAppResp: the index that the follower suggests probing next (with `logTerm`); MsgPreVote: term of `commit`
/// @param context    opaque application data (ReadIndex), or the marker of a forced campaign in vote requests
/// @param vote       MsgStorageAppend: the vote to store
/// @param responses  MsgStorageAppend and MsgStorageApply: messages to send once the work is done
public record Message(MessageType type, long to, long from, long term, long logTerm, long index, List<Entry> entries, long commit,
        @Nullable Snapshot snapshot, boolean reject, long rejectHint, byte[] context, long vote, List<Message> responses) {
    private static final byte[] NO_CONTEXT = {};

    public static MessageBuilder builder(MessageType type) {
        return new MessageBuilder(type);
    }

    /// A builder that starts with this message's values.
    public MessageBuilder toBuilder() {
        MessageBuilder b = new MessageBuilder(type).to(to).from(from).term(term).logTerm(logTerm).index(index).entries(entries)
                .commit(commit);
        return b.snapshot(snapshot).reject(reject).rejectHint(rejectHint).context(context).vote(vote).responses(responses);
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof Message m && type == m.type && to == m.to && from == m.from && term == m.term && logTerm == m.logTerm
                && index == m.index && commit == m.commit && reject == m.reject && rejectHint == m.rejectHint && vote == m.vote
                && entries.equals(m.entries) && Objects.equals(snapshot, m.snapshot) && Arrays.equals(context, m.context)
                && responses.equals(m.responses);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(new long[]{type.ordinal(), to, from, term, logTerm, index, commit, entries.size()});
    }

    /// Builds a message; unset fields are zero, false or empty.
    public static final class MessageBuilder {
        private final MessageType type;
        private long to;
        private long from;
        private long term;
        private long logTerm;
        private long index;
        private List<Entry> entries = List.of();
        private long commit;
        private @Nullable Snapshot snapshot;
        private boolean reject;
        private long rejectHint;
        private byte[] context = NO_CONTEXT;
        private long vote;
        private List<Message> responses = List.of();

        private MessageBuilder(MessageType type) {
            this.type = type;
        }

        public MessageBuilder to(long v) {
            to = v;
            return this;
        }

        public MessageBuilder from(long v) {
            from = v;
            return this;
        }

        public MessageBuilder term(long v) {
            term = v;
            return this;
        }

        public MessageBuilder logTerm(long v) {
            logTerm = v;
            return this;
        }

        public MessageBuilder index(long v) {
            index = v;
            return this;
        }

        /// Does not copy the list, which must not change afterwards.
        public MessageBuilder entries(List<Entry> v) {
            entries = v;
            return this;
        }

        public MessageBuilder commit(long v) {
            commit = v;
            return this;
        }

        public MessageBuilder snapshot(@Nullable Snapshot v) {
            snapshot = v;
            return this;
        }

        public MessageBuilder reject(boolean v) {
            reject = v;
            return this;
        }

        public MessageBuilder rejectHint(long v) {
            rejectHint = v;
            return this;
        }

        public MessageBuilder context(byte[] v) {
            context = v;
            return this;
        }

        public MessageBuilder vote(long v) {
            vote = v;
            return this;
        }

        /// Does not copy the list, which must not change afterwards.
        public MessageBuilder responses(List<Message> v) {
            responses = v;
            return this;
        }

        public Message build() {
            return new Message(type, to, from, term, logTerm, index, entries, commit, snapshot, reject, rejectHint, context, vote,
                    responses);
        }
    }
}
