package dev.raftd.api;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What one member recorded about an entry's journey, timed with its own clock.
///
/// @param role             `leader`, `follower` or `learner`, at the time of the request
/// @param type             EntryNormal, EntryConfChange or EntryConfChangeV2
/// @param text             description of the entry, empty for a leader's empty entry; null if the log no longer contains it
/// @param voters           the voters at the time of the request
/// @param votersOutgoing   outgoing voters of a joint configuration; empty otherwise
/// @param originMicros     origin of all `nanos` values, in microseconds since 1970 by this member's clock
/// @param stages           in chronological order
/// @param exchanges        round trips for this entry and its neighbours
/// @param originErrorNanos error bound of `originMicros`, since the wall clock and the monotonic clock cannot be read at the same instant
public record JourneyPart(long member, String role, long index, long term, String type, @Nullable String text, List<Long> voters,
        List<Long> votersOutgoing, long originMicros, List<JourneyStage> stages, List<JourneyExchange> exchanges, long originErrorNanos) {
    public static final String LEARNER = "learner";

    public JourneyPart {
        if (originErrorNanos < 0) {
            throw new IllegalArgumentException("originErrorNanos must not be negative");
        }
        Objects.requireNonNull(role);
        Objects.requireNonNull(type);
        voters = List.copyOf(voters);
        votersOutgoing = List.copyOf(votersOutgoing);
        stages = List.copyOf(stages);
        exchanges = List.copyOf(exchanges);
    }

    /// The name of a member's role in a journey.
    public static String roleName(boolean leads, boolean isLearner) {
        return leads ? "leader" : isLearner ? LEARNER : "follower";
    }

    /// A message to a peer about an entry, and the message from the peer about the same entry. A leader sends the MsgApp and receives its
    /// acknowledgement; a follower receives the MsgApp and sends the acknowledgement. The exchanges of two members bound the offset between
    /// their clocks.
    ///
    /// @param sentNanos     time since the part's origin
    /// @param receivedNanos time since the part's origin
    public record JourneyExchange(long index, long term, long peer, long sentNanos,
            long receivedNanos) {}

    /// A stage of an entry's journey, as recorded by one member.
    ///
    /// @param stage one of [dev.raftd.journey.Stage], such as `append-received`
    /// @param peer  the sender or receiver; for `committed` on the leader, the member whose acknowledgement completed the quorum; 0 for
    ///              none
    /// @param nanos time since the origin of the enclosing record
    public record JourneyStage(String stage, long peer, long nanos) {
        public JourneyStage {
            Objects.requireNonNull(stage);
        }
    }
}
