package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.raftd.api.JourneyPart.JourneyStage;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The path of one entry through the cluster, on a single time axis: the leader's clock.
///
/// All nanosecond values are relative to the first stage.
///
/// @param type        EntryNormal, EntryConfChange or EntryConfChangeV2
/// @param text        description of the entry; null if no log contains it any more
/// @param leader      the leader that replicated the entry and whose clock is used; 0 for the bootstrap entries, which every founding
///                    member creates for itself
/// @param startMicros time of the first stage, in microseconds since 1970
/// @param totalNanos  time from the first to the last stage
/// @param members     the stages of each member, the leader first
/// @param critical    the critical path: the steps that led to the response (or to the last known stage), in order
/// @param quorum      how the entry was committed; null if it is not committed or the leader's record is missing
/// @param missing     members without a recording of this entry
/// @param notes       caveats for the reader
public record Journey(long index, long term, String type, @Nullable String text, long leader, long startMicros, long totalNanos,
        List<JourneyMember> members, List<JourneyStep> critical, @Nullable JourneyQuorum quorum, List<JourneyMissing> missing,
        List<String> notes) {
    public Journey {
        members = List.copyOf(members);
        critical = List.copyOf(critical);
        missing = List.copyOf(missing);
        notes = List.copyOf(notes);
    }

    /// A copy without the entry's description, which contains a key and a value.
    public Journey withoutText() {
        return new Journey(index, term, type, null, leader, startMicros, totalNanos, members, critical, quorum, missing, notes);
    }

    /// A copy with further notes.
    public Journey withNotes(List<String> more) {
        return new Journey(index, term, type, text, leader, startMicros, totalNanos, members, critical, quorum, missing,
                Stream.concat(notes.stream(), more.stream()).toList());
    }

    /// Offset of a member's clock from the leader's.
    ///
    /// @param offsetNanos how far the member's clock is ahead
    /// @param errorNanos  error bound of the offset, assuming that both clocks run at the same rate
    /// @param exchanges   number of message round trips used for the estimate
    public record JourneyClock(long offsetNanos, long errorNanos, int exchanges) {}

    /// One member's stages of a journey.
    ///
    /// @param role   `leader` for the member that replicated the entry, otherwise `follower` or `learner`
    /// @param clock  offset from the leader's clock; null for the leader itself, or if there are too few messages for an estimate
    /// @param stages in chronological order
    public record JourneyMember(long id, String role, @Nullable JourneyClock clock,
            List<JourneyStage> stages) {
        public JourneyMember {
            stages = List.copyOf(stages);
        }
    }

    /// A member whose stages are missing from a journey.
    ///
    /// @param reason the text after `member N: `, such as `did not answer within 1000 ms`
    public record JourneyMissing(long member, String reason) {}

    /// How an entry was committed.
    ///
    /// @param closedBy     the member whose acknowledgement completed the quorum: the leader itself if its own sync finished last, 0 if a
    ///                     configuration change made the existing acknowledgements sufficient
    /// @param acknowledged the voters that had the entry on disk at that time, as far as the leader knew
    /// @param voters       the voters at that time
    /// @param nanos        time of the commit
    public record JourneyQuorum(long closedBy, List<Long> acknowledged, List<Long> voters, List<Long> votersOutgoing,
            long nanos) {
        public JourneyQuorum {
            acknowledged = List.copyOf(acknowledged);
            voters = List.copyOf(voters);
            votersOutgoing = List.copyOf(votersOutgoing);
        }
    }

    /// A step of the critical path between two stages, on one member or across members.
    public record JourneyStep(@JsonUnwrapped StepStart from, @JsonUnwrapped StepEnd to) {
        public long nanos() {
            return to.nanos - from.nanos;
        }
    }

    /// The stage at which a step starts; see [JourneyStage].
    public record StepStart(@JsonProperty("fromMember") long member, @JsonProperty("fromStage") String stage,
            @JsonProperty("fromPeer") long peer, @JsonProperty("fromNanos") long nanos) {}

    /// The stage at which a step ends.
    public record StepEnd(@JsonProperty("toMember") long member, @JsonProperty("toStage") String stage, @JsonProperty("toPeer") long peer,
            @JsonProperty("toNanos") long nanos) {}
}
