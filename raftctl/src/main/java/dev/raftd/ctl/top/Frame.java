package dev.raftd.ctl.top;

import dev.raftd.api.Alarm;
import dev.raftd.api.StateName;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.client.MemberVerifier;
import dev.raftd.ctl.client.service.MemberNames;
import dev.raftd.why.ReportedLeader;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The data for one screen update.
///
/// @param usage the last content of each view that the user has opened
record Frame(List<MemberRow> rows, Map<TopView, UsagePanel> usage, MemberNames names) {
    static final MemberNames NO_NAMES = new MemberNames(List.of());
    static final Frame EMPTY = new Frame(List.of());

    Frame {
        rows = List.copyOf(rows);
        usage = Map.copyOf(usage);
    }

    Frame(List<MemberRow> rows) {
        this(rows, Map.of(), NO_NAMES);
    }

    /// State of one member.
    ///
    /// @param status             the member's response, null if it did not respond
    /// @param rates              null if there is no previous response to compare with
    /// @param unreachableSeconds time since the first failed poll; [#UNKNOWN_SECONDS] if the member has never responded
    /// @param reason             why the member did not respond
    record MemberRow(long id, @Nullable StatusResponse status, @Nullable Rates rates, long unreachableSeconds, String reason) {
        static final long UNKNOWN_SECONDS = -1;

        static MemberRow of(StatusResponse status, @Nullable Rates rates) {
            return new MemberRow(status.self().id(), status, rates, 0, "");
        }

        static MemberRow unreachable(long id, long unreachableSeconds, String reason) {
            return new MemberRow(id, null, null, unreachableSeconds, reason);
        }

        boolean isUnasked() {
            return reason.equals(MemberVerifier.NOT_ASKED);
        }

        boolean isLeader() {
            return status != null && status.raft().role().equals(StateName.LEADER);
        }
    }

    Stream<StatusResponse> answers() {
        return rows.stream().map(MemberRow::status).filter(Objects::nonNull);
    }

    /// The leader with the highest term. A deposed leader may still report the leader role.
    Optional<StatusResponse> leader() {
        return answers().filter(s -> s.raft().role().equals(StateName.LEADER)).max(Comparator.comparingLong(s -> s.raft().term()));
    }

    /// The leader according to the followers in the newest term. Empty if a leader answered directly.
    Optional<ReportedLeader> reportedLeader() {
        long term = answers().mapToLong(s -> s.raft().term()).max().orElse(0);
        List<StatusResponse> followers = answers().filter(s -> s.raft().term() == term && s.raft().lead() != 0).toList();
        if (leader().isPresent() || followers.isEmpty()) {
            return Optional.empty();
        }
        long id = followers.getFirst().raft().lead();
        return Optional.of(new ReportedLeader(id, term, followers.stream().map(s -> s.self().id()).toList(), null));
    }

    Optional<MemberRow> row(long id) {
        return rows.stream().filter(r -> r.id == id).findFirst();
    }

    /// How far the member's applied index is behind the leader's commit index; 0 without a leader.
    long lag(StatusResponse member) {
        return leader().map(l -> Math.max(0, l.log().committed() - member.log().applied())).orElse(0L);
    }

    /// Alarms with the members that report them.
    Map<Alarm, List<Long>> alarms() {
        Map<Alarm, List<Long>> alarms = new LinkedHashMap<>();
        answers().forEach(member -> member.alarms()
                .forEach(alarm -> alarms.merge(alarm.withoutFacts(), List.of(member.self().id()),
                        (a, b) -> Stream.concat(a.stream(), b.stream()).toList())));
        return alarms;
    }
}
