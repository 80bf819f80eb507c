package dev.raftd.why;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.raftd.MemberIds;
import dev.raftd.api.Evidence;
import dev.raftd.api.StatusResponse;
import dev.raftd.api.StatusResponse.PeerStatus;
import dev.raftd.condition.Effects;
import dev.raftd.text.DurationText;
import java.util.Locale;
import java.util.Optional;

/// Why the quorum cannot rely on a member.
///
/// @param sentence for example, `member 3 is down`
public record Absence(long member, AbsenceReason reason, String sentence) {
    /// The age of a missing entry is a multiple of about a second, and rounded down by up to two. A member below this limit therefore
    /// acknowledges a write within three seconds, and one that is merely distant or busy does not reach it.
    private static final long LAG_MILLIS_MIN = 1_500;

    public enum AbsenceReason {
        /// It is down, or the leader does not hear from it.
        UNREACHABLE,
        /// It runs, but is stopping, is stuck, has a full disk, or refuses requests.
        FAULTY,
        /// Its store is wrong, so it refuses requests, but it still votes and acknowledges.
        DIVERGED,
        /// It lags or is catching up.
        BEHIND,
        DRAINED,
        /// It has not reported its own state, so a fault may be hidden.
        UNKNOWN;

        /// Whether writes can still get the member's acknowledgement, sooner or later.
        boolean mayAcknowledge() {
            return this != UNREACHABLE && this != FAULTY;
        }

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static Absence of(long member, AbsenceReason reason, String predicate) {
        return new Absence(member, reason, MemberIds.member(member) + " " + predicate);
    }

    /// Empty if the member takes part, as far as the evidence shows. Ignores drains.
    static Optional<Absence> find(ClusterState state, long id) {
        Evidence leader = state.leader();
        Evidence own = state.member(id);
        Optional<Absence> fault = own == null ? Optional.empty() : fault(own);
        if (leader == null) {
            boolean isReached = own != null
                    || state.members().stream().anyMatch(e -> ClusterState.link(e, id).filter(ClusterState::isAlive).isPresent());
            return isReached ? fault : Optional.of(unreachable(state, id));
        }
        boolean isConnected = id == leader.id() || ClusterState.link(leader, id).filter(Evidence.Link::connected).isPresent();
        if (!isConnected || !state.hears(leader.id(), id)) {
            return fault.or(() -> Optional.of(unreachable(state, id)));
        }
        return fault.or(() -> lag(leader, id)).or(() -> own == null || (own.lead() == leader.id() && own.term() == leader.term())
                ? Optional.empty()
                : Optional.of(of(id, AbsenceReason.BEHIND, "does not follow the leader yet")));
    }

    private static Absence unreachable(ClusterState state, long id) {
        boolean isDown = state.member(id) == null && (state.isDown(id) || state.exit(id).isPresent());
        String silence = state.leader() == null ? "is unreachable" : "does not respond to the leader";
        return of(id, AbsenceReason.UNREACHABLE, isDown ? "is down" : silence);
    }

    private static Optional<Absence> fault(Evidence own) {
        String predicate;
        if (Effects.any(own, effects -> !effects.isLive())) {
            predicate = "is stopping";
        } else if (Effects.any(own, Effects::isStoreWrong) && !Effects.any(own, Effects::isWithdrawn) && !own.writer().full()) {
            return Optional.of(of(own.id(), AbsenceReason.DIVERGED, "has a store that differs"));
        } else if (Effects.any(own, Effects::refuses)) {
            predicate = "refuses requests" + (own.notServingReason() == null ? "" : " (" + own.notServingReason() + ")");
        } else if (own.writer().full() || Effects.any(own, Effects.DISK_FULL::equals)) {
            predicate = "has a full disk";
        } else if (own.loop().turnMillis() >= own.electionMillis()) {
            predicate = "has been stuck for " + DurationText.of(own.loop().turnMillis());
        } else if (own.writer().stalledMillis() >= own.electionMillis()) {
            return Optional.of(of(own.id(), AbsenceReason.BEHIND,
                    "has been waiting for its disk for " + DurationText.of(own.writer().stalledMillis())));
        } else {
            return Optional.empty();
        }
        return Optional.of(of(own.id(), AbsenceReason.FAULTY, predicate));
    }

    /// Under load, every member lacks the newest entries. Only committed entries count, and only by their age.
    private static Optional<Absence> lag(Evidence leader, long id) {
        StatusResponse status = leader.status();
        Evidence.LeaderEvidence leading = leader.leading();
        PeerStatus peer = status == null ? null : status.peers().stream().filter(p -> p.id() == id).findFirst().orElse(null);
        if (status == null || leading == null || peer == null || peer.match() >= status.log().committed()) {
            return Optional.empty();
        }
        if (peer.state().equals("StateSnapshot")) {
            return Optional.of(of(id, AbsenceReason.BEHIND, "is catching up from a snapshot"));
        }
        long count = status.log().committed() - peer.match();
        String amount = count + (count == 1 ? " entry" : " entries");
        long ageMillis = leading.lags().stream().filter(lag -> lag.peer() == id).mapToLong(Evidence.Lag::millis).findFirst().orElse(-1);
        boolean predatesConnection = ClusterState.link(leader, id).filter(link -> link.sinceMillis() < ageMillis).isPresent();
        if (predatesConnection || !peer.state().equals("StateReplicate")) {
            return Optional.of(of(id, AbsenceReason.BEHIND, "is catching up, and lacks " + amount));
        }
        return ageMillis < 0 || ageMillis >= LAG_MILLIS_MIN
                ? Optional.of(of(id, AbsenceReason.BEHIND, "lags by " + amount))
                : Optional.empty();
    }
}
