package dev.raftd.ctl.view;

import dev.raftd.MemberIds;
import dev.raftd.api.Alarm;
import dev.raftd.api.Capacity;
import dev.raftd.api.Placement;
import dev.raftd.api.StateName;
import dev.raftd.api.StatusResponse.LastCommit;
import dev.raftd.api.StatusResponse.PeerStatus;
import dev.raftd.api.StatusResponse.RaftLogStatus;
import dev.raftd.api.StatusResponse.StoreSize;
import dev.raftd.api.StatusResponse.StoreStatus;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.output.TextTable;
import dev.raftd.ctl.view.ClusterStatus.BusyMember;
import dev.raftd.ctl.view.ClusterStatus.UnreachableMember;
import dev.raftd.quorum.MajorityConfig;
import dev.raftd.text.DurationText;
import dev.raftd.why.CauseCode;
import dev.raftd.why.SeparateClusters.AnsweringCluster;
import dev.raftd.why.SeparateClusters;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// All members in one table, followed by the leader's view of each peer.
public final class StatusView {
    private StatusView() {}

    public static void print(ClusterStatus status, LineOutput out) {
        StatusResponse leader = status.leader().orElse(null);
        members(status, leader, out);
        MembersView.margin(status.margin(), out);
        processes(status.members(), out);
        store(status, out);
        CopyView.line(status, out);
        BackupStatusView.print(status.members(), leader, out);
        FormatLevelView.print(status.members(), out);
        leadership(status, _ -> true, out);
    }

    /// Prints one member, and the leader's view of it. For the leader itself, that is its view of all peers.
    public static void printMember(ClusterStatus status, long id, LineOutput out) {
        StatusResponse leader = status.leader().orElse(null);
        ClusterStatus own = status.only(id);
        members(own, leader, out);
        if (!own.members().isEmpty()) {
            processes(own.members(), out);
            store(own, out);
        }
        leadership(status, peer -> peer == id || (leader != null && leader.self().id() == id), out);
    }

    private static void members(ClusterStatus status, @Nullable StatusResponse leader, LineOutput out) {
        separateClusters(status.clusters(), out);
        TextTable table = new TextTable("ID", "ROLE", "TERM", "LEAD", "FIRST", "SNAPSHOT", "STABLE", "UNSTABLE", "COMMITTED", "APPLIED",
                "LAG")
                .optional("FIRST", "SNAPSHOT", "UNSTABLE", "STABLE");
        SortedMap<Long, Runnable> rows = new TreeMap<>(Long::compareUnsigned);
        for (StatusResponse member : status.members()) {
            rows.putIfAbsent(member.self().id(), () -> table.row(member == leader ? Style.GOOD : Style.PLAIN,
                    cells(member, leader == null ? -1 : leader.log().committed())));
        }
        for (UnreachableMember member : status.unreachable()) {
            rows.putIfAbsent(member.id(),
                    () -> table.row(Style.BAD, Long.toUnsignedString(member.id()),
                            member.label(), "-", "-", "-", "-", "-",
                            "-", "-", "-", "-"));
        }
        for (BusyMember member : status.busy()) {
            rows.put(member.id(),
                    () -> table.row(Style.BAD, Long.toUnsignedString(member.id()), StateName.shortName(member.role()), member.term(),
                            MemberIds.orDash(member.lead()), "-", "-", "-", "-", "-", "-", "-"));
        }
        rows.values().forEach(Runnable::run);
        out.table(table);
        status.busy().forEach(member -> out.message(Style.BAD, MemberIds.member(member.id())
                + " responds, but its raft loop is busy; see 'raftctl why'"));
        for (UnreachableMember member : status.unreachable()) {
            out.message(Style.BAD, Printable.line(MemberIds.member(member.id()) + ": "
                    + (member.clientUrl() == null ? "" : member.clientUrl() + ": ") + member.reason()));
            if (leader != null && leader.self().id() == member.id()) {
                out.message(Style.BAD, MemberIds.member(member.id()) + " is the leader, but can be reached only through another member"
                        + nextStep(status, member.id()));
            }
        }
        alarms(status, out);
        MembersView.pendingRoles(status.pendingRoles(), out);
        MembersView.drained(status.drained(), out);
    }

    private static void leadership(ClusterStatus status, LongPredicate isShown, LineOutput out) {
        StatusResponse leader = status.leader().orElse(null);
        if (status.reportedLeader() != null) {
            out.line("");
            out.message(Style.BAD, Printable.line(status.reportedLeader().sentence() + nextStep(status, status.reportedLeader().id())));
        } else if (leader == null) {
            noLeader(status, out);
        } else {
            peers(leader, isShown, out);
        }
    }

    private static String nextStep(ClusterStatus status, long id) {
        return status.unreachable().stream().anyMatch(member -> member.id() == id && member.reasonHasNextStep())
                ? ""
                : "; " + CauseCode.CLIENT_PORT_SILENT.next();
    }

    private static void separateClusters(List<AnsweringCluster> clusters, LineOutput out) {
        if (clusters.size() < 2) {
            return;
        }
        out.message(Style.BAD, CauseCode.WRONG_CLUSTER + ": " + SeparateClusters.sentence(clusters));
        SeparateClusters.lines(clusters).forEach(line -> out.message(Style.BAD, "  " + Printable.line(line)));
        out.message(SeparateClusters.NEXT);
        out.line("");
        out.message(Style.HEADING, Printable.line("cluster " + clusters.getFirst().clusterId() + ":"));
    }

    private static void processes(List<StatusResponse> members, LineOutput out) {
        out.line("");
        boolean isPlaced = members.stream().map(StatusView::placement).anyMatch(p -> !p.zone().isEmpty() || p.leaderPriority() != 0);
        TextTable table = isPlaced
                ? new TextTable("ID", "VERSION", "UPTIME", "DISK FREE", "DISK USED", "ZONE", "PRIORITY")
                : new TextTable("ID", "VERSION", "UPTIME", "DISK FREE", "DISK USED");
        for (StatusResponse member : members) {
            Capacity capacity = member.capacity();
            List<Object> cells = new ArrayList<>(List.of(Long.toUnsignedString(member.self().id()), Printable.line(member.self().version()),
                    DurationText.of(member.uptimeMillis()),
                    member.disk().freeBytes() < 0 ? "-" : ViewText.bytes(member.disk().freeBytes()),
                    capacity == null ? "-" : ViewText.bytes(capacity.disk().usedBytes())));
            if (isPlaced) {
                Placement placement = placement(member);
                cells.addAll(List.of(placement.zone().isEmpty() ? "-" : Printable.line(placement.zone()), placement.leaderPriority()));
            }
            table.row(cells.toArray());
        }
        out.table(table);
    }

    private static Placement placement(StatusResponse member) {
        long id = member.self().id();
        return member.placements().stream().filter(placement -> placement.id() == id).findFirst().orElse(Placement.unknown(id));
    }

    /// Prints the store's size and the total number of watches. The size appears once, because all members have the same store.
    private static void store(ClusterStatus status, LineOutput out) {
        Optional<StatusResponse> mostUpToDate = status.members().stream().max(Comparator.comparingLong(member -> member.log().applied()));
        if (mostUpToDate.isEmpty()) {
            return;
        }
        StoreStatus store = mostUpToDate.get().store();
        StoreSize size = store.size();
        int watches = status.members().stream().mapToInt(member -> member.store().watches().count()).sum();
        out.line("");
        out.message("store: keys " + store.keys() + ", old versions " + size.oldVersions() + ", size " + ViewText.bytes(size.bytes())
                + (size.quotaBytes() == 0 ? "" : " of " + ViewText.bytes(size.quotaBytes())) + ", leases " + store.leases() + ", watches "
                + watches + (status.unreported().isEmpty() ? "" : " or more"));
        CapacityView.print(status.members(), out);
        slowWatches(status, out);
    }

    /// Prints nothing if all watches are up to date.
    public static void slowWatches(ClusterStatus status, LineOutput out) {
        int behind = status.members().stream().mapToInt(member -> member.store().watches().behind()).sum();
        if (behind > 0) {
            out.message(Style.BAD, "slow watches: " + behind + "; 'raftctl why --watches' shows them");
        }
    }

    /// Prints one line per alarm, even if several members report it.
    private static void alarms(ClusterStatus status, LineOutput out) {
        Map<Alarm, List<String>> members = new LinkedHashMap<>();
        for (StatusResponse member : status.members()) {
            for (Alarm alarm : member.alarms()) {
                members.computeIfAbsent(alarm.withoutFacts(), a -> new ArrayList<>()).add(Long.toUnsignedString(member.self().id()));
            }
        }
        members.forEach((alarm, ids) -> out.message(Style.BAD, Printable.line("ALARM " + alarm.code() + " on member"
                + (ids.size() == 1 ? " " : "s ") + String.join(", ", ids) + ": " + alarm.detail() + "; " + alarm.next())));
    }

    /// Compares the number of answering voters with the quorum. The voters are taken from the member that has applied the most.
    private static void noLeader(ClusterStatus status, LineOutput out) {
        out.line("");
        List<Long> voters = status.members().stream().max(Comparator.comparingLong(m -> m.log().applied()))
                .map(m -> m.config().voters()).orElse(List.of());
        if (voters.isEmpty()) {
            out.message(Style.BAD, "no leader is known, and no member reported the voters; run 'raftctl why' for the reason");
            return;
        }
        long busy = status.busy().stream().filter(m -> voters.contains(m.id())).count();
        long ready = status.members().stream().filter(m -> voters.contains(m.self().id())).count();
        long answering = ready + busy;
        int needed = MajorityConfig.quorum(voters.size());
        out.message(Style.BAD, "no leader is known: " + answering + " of " + voters.size() + " voters "
                + (answering == 1 ? "answers" : "answer") + ", an election needs " + needed + "; "
                + (ready < needed ? "run 'raftctl why' for the reason" : "try again in a few seconds"));
    }

    private static Object[] cells(StatusResponse member, long leaderCommitted) {
        RaftLogStatus log = member.log();
        return new Object[]{Long.toUnsignedString(member.self().id()), role(member), member.raft().term(),
                MemberIds.orDash(member.raft().lead()), log.firstIndex(),
                log.snapshot().snapshotIndex(), log.stable().stableIndex(), ViewText.unstable(log), log.committed(), log.applied(),
                leaderCommitted < 0 ? "-" : (Object) Math.max(0, leaderCommitted - log.applied())};
    }

    private static String role(StatusResponse member) {
        String role = StateName.shortName(member.raft().role());
        return member.config().learners().contains(member.self().id()) ? role + " (learner)" : role;
    }

    private static void peers(StatusResponse leader, LongPredicate isShown, LineOutput out) {
        LastCommit commit = leader.activity().lastCommit();
        if (commit != null) {
            out.message("last commit: entry " + commit.index() + ", " + String.format(Locale.ROOT, "%.1f ms", commit.nanos() / 1e6)
                    + " after the leader appended it, " + DurationText.of(commit.agoMillis()) + " ago");
        }
        out.line("");
        out.message(Style.HEADING, MemberIds.member(leader.self().id()) + " leads term " + leader.raft().term()
                + (leader.raft().leadTransferee() == 0
                        ? ""
                        : " and is transferring leadership to " + Long.toUnsignedString(leader.raft().leadTransferee()))
                + "; its view of the peers:");
        TextTable table = new TextTable("ID", "STATE", "MATCH", "NEXT", "INFLIGHT", "PAUSED", "SNAPSHOT", "ACTIVE", "LEARNER")
                .optional("SNAPSHOT", "PAUSED", "LEARNER");
        for (PeerStatus peer : leader.peers().stream().filter(each -> isShown.test(each.id())).toList()) {
            table.row(Long.toUnsignedString(peer.id()), peer.state(), peer.match(), peer.next(),
                    peer.inflights() + (peer.inflightsFull() ? "[full]" : ""), ViewText.yesOrNo(peer.paused()),
                    peer.pendingSnapshot() == 0 ? "-" : (Object) peer.pendingSnapshot(), ViewText.yesOrNo(peer.recentActive()),
                    ViewText.yesOrNo(peer.learner()));
        }
        out.table(table);
    }
}
