package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Alarm;
import dev.raftd.api.Evidence;
import dev.raftd.api.Evidence.Cpu;
import dev.raftd.api.StatusResponse;
import dev.raftd.condition.AlarmText;
import dev.raftd.condition.Effects;
import dev.raftd.condition.MemberCondition;
import dev.raftd.text.DurationText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Problems of a member's process, CPU, memory or disk, according to its own evidence.
final class ProcessTrouble {
    /// A write is stalled after half an election timeout. On a shared disk, a write occasionally takes a quarter of a second.
    private static final int STALLED_DIVISOR = 2;
    /// Pauses are long if they take a third of an election timeout on average.
    private static final int LONG_PAUSE_DIVISOR = 3;
    /// Period for which members report their longest sync.
    private static final long SYNC_WINDOW_MILLIS = 10_000;
    /// Period for which members report lost processor time.
    private static final long CPU_WINDOW_MILLIS = 10_000;
    /// Linux enforces a CPU limit in periods of this length by default.
    private static final long CPU_PERIOD_MILLIS = 100;
    /// Even a spinning disk syncs faster.
    private static final long SLOW_SYNC_MILLIS_MIN = 40;
    private static final long MEBIBYTE = 1 << 20;
    /// Room for one more log segment and a small snapshot, with the default options.
    private static final long FREE_BYTES_MIN = 128 * MEBIBYTE;

    private ProcessTrouble() {}

    /// A member's most fundamental problem. Lack of memory or processor time is checked first, because it also makes the raft loop and the
    /// disk look slow.
    static Optional<Cause> of(Evidence e) {
        return notServing(e).or(() -> fullDisk(e)).or(() -> DescriptorTrouble.own(e)).or(() -> repeatedPauses(e)).or(() -> starved(e))
                .or(() -> loop(e))
                .or(() -> unapplied(e)).or(() -> stalledDisk(e));
    }

    private static Optional<Cause> notServing(Evidence e) {
        String name = MemberIds.member(e.id());
        Effects refusal = Effects.ofRefusal(String.valueOf(e.notServingReason()));
        if (refusal == Effects.REMOVED) {
            return Optional
                    .of(Cause.of(CauseCode.REMOVED, e.id(), name + " was removed from the cluster", name + ": it reports its own removal"));
        }
        return refusal.isStoreWrong()
                ? Optional.of(new Cause(CauseCode.STATE_DIFFERS, e.id(),
                        name + "'s store differs from the majority's, so it does not serve requests",
                        stepsToReplace(e), List.of(name + ": it leads only if no other member can"), 0))
                : Optional.empty();
    }

    /// The member's alarm has the complete command, because only a member knows which ids were used before.
    private static String stepsToReplace(Evidence e) {
        return alarmsOf(e).filter(alarm -> alarm.code().equals(e.notServingReason())).map(Alarm::next).findFirst()
                .orElse(CauseCode.STATE_DIFFERS.next());
    }

    private static Optional<Cause> fullDisk(Evidence e) {
        String name = MemberIds.member(e.id());
        return e.writer().full()
                ? Optional.of(Cause.of(CauseCode.DISK_FULL, e.id(), name + "'s disk is full, so it cannot append entries",
                        name + ": " + e.writer().freeBytes() + " bytes are free, " + e.writer().queued() + " writes are waiting for space"))
                : Optional.empty();
    }

    /// At least two long pauses in the last ten seconds. A process that is starved of CPU has many short pauses instead.
    private static Optional<Cause> repeatedPauses(Evidence e) {
        Cpu cpu = e.cpu();
        // the collector of a large store may pause for half an election timeout
        long pauseMillisMin = 2 * cpu.collectionMillis() >= cpu.lateMillis() ? e.electionMillis() : e.electionMillis() / 2;
        boolean isRepeated = Math.min(cpu.longestLateMillis(), cpu.lateMillis() - cpu.longestLateMillis()) >= pauseMillisMin;
        boolean areLong = cpu.lateMillis() >= cpu.lateTicks() * e.electionMillis() / LONG_PAUSE_DIVISOR;
        if (!isRepeated || !areLong || cpu.lacksMemory() || cpu.throttledMillis() >= e.electionMillis()) {
            return Optional.empty();
        }
        String name = MemberIds.member(e.id());
        List<String> lines = new ArrayList<>(List.of(name + ": its longest pause took " + DurationText.of(cpu.longestLateMillis())));
        lines.addAll(machineLines(e));
        return Optional.of(new Cause(CauseCode.PAUSED, e.id(),
                name + " pauses repeatedly: it did not run for " + DurationText.of(cpu.lateMillis()) + " of the last 10 s",
                "check its machine for swapping, and its hypervisor for snapshots, migrations and too many guests", lines, 0));
    }

    /// Lack of memory or of processor time.
    static Optional<Cause> starved(Evidence e) {
        Cpu cpu = e.cpu();
        String name = MemberIds.member(e.id());
        List<String> lines = new ArrayList<>();
        lines.add(name + " in the last 10 s: " + cpu.lateTicks() + " ticks were late by " + DurationText.of(cpu.lateMillis())
                + " in total, the CPU limit stopped it for " + DurationText.of(cpu.throttledMillis()) + ", garbage collection took "
                + DurationText.of(cpu.collectionMillis()));
        lines.addAll(machineLines(e));
        if (cpu.lacksMemory()) {
            return Optional.of(Cause.of(CauseCode.MEMORY_SHORT, e.id(),
                    name + "'s heap is too small: garbage collection took " + DurationText.of(cpu.collectionMillis()) + " of the last 10 s",
                    lines).withDelay(delayMillis(cpu, cpu.collectionMillis())));
        }
        String how = cpu.throttledMillis() > cpu.lateMillis()
                ? "its limit stopped it for " + DurationText.of(cpu.throttledMillis()) + " in the last 10 s"
                : "it waited for a CPU for " + DurationText.of(cpu.lateMillis()) + " of the last 10 s";
        return cpu.lacksCpu()
                ? Optional.of(Cause.of(CauseCode.CPU_STARVED, e.id(), name + " gets too little CPU: " + how, lines)
                        .withDelay(delayMillis(cpu, Math.max(cpu.throttledMillis(), cpu.lateMillis()))))
                : Optional.empty();
    }

    /// The delay is the longest stall. If no tick was late, it is estimated from the share of lost time: a process that lost 4 s of 10 s
    /// stops for 40 ms in each period of a CPU limit.
    private static long delayMillis(Cpu cpu, long lostMillis) {
        return Math.max(cpu.longestLateMillis(), CPU_PERIOD_MILLIS * Math.min(lostMillis, CPU_WINDOW_MILLIS) / CPU_WINDOW_MILLIS);
    }

    /// Evidence that the member's machine is short of CPU time or memory.
    private static List<String> machineLines(Evidence e) {
        List<String> lines = new ArrayList<>();
        if (e.cpu().pressurePercent() > 0) {
            lines.add(MemberIds.member(e.id()) + "'s machine: processes waited for a CPU " + e.cpu().pressurePercent()
                    + " % of the time in the last 10 s");
        }
        if (e.cpu().swappedBytes() > 0) {
            lines.add(MemberIds.member(e.id()) + ": " + (e.cpu().swappedBytes() + MEBIBYTE - 1) / MEBIBYTE
                    + " MiB of its memory is swapped out");
        }
        return lines;
    }

    /// A turn is reported only after an election timeout, because a member that is catching up applies thousands of entries in
    /// one turn.
    private static Optional<Cause> loop(Evidence e) {
        String name = MemberIds.member(e.id());
        Evidence.Loop loop = e.loop();
        String turnTime = DurationText.of(loop.turnMillis());
        if (loop.turnMillis() >= e.electionMillis()) {
            Optional<Cause> reads = loop.applying() > 0 ? SlowReads.of(e) : Optional.empty();
            if (reads.isPresent()) {
                return reads;
            }
            String turn = name + ": the current turn of its raft loop has taken " + turnTime + "; " + loop.queued() + " events are queued";
            return Optional.of(loop.applying() > 0
                    ? Cause.of(CauseCode.APPLY_STUCK, e.id(), name + " has been applying entry " + loop.applying() + " for " + turnTime,
                            turn)
                    : Cause.of(CauseCode.PAUSED, e.id(), name + "'s raft loop has been stuck for " + turnTime, turn));
        }
        return loop.full()
                ? Optional.of(Cause.of(CauseCode.MAILBOX_FULL, e.id(), name + "'s mailbox is full, so it drops messages",
                        name + ": " + loop.queued() + " events are queued for its raft loop"))
                : Optional.empty();
    }

    /// A member applies entries in the turn in which the core hands them out, so none are pending when it reports its status.
    private static Optional<Cause> unapplied(Evidence e) {
        if (e.status() == null || e.status().log().applying() <= e.status().log().applied()) {
            return Optional.empty();
        }
        StatusResponse.RaftLogStatus log = e.status().log();
        String name = MemberIds.member(e.id());
        return Optional.of(Cause.of(CauseCode.APPLY_STUCK, e.id(),
                name + " stores and commits entries, but has stopped applying them at " + log.applied(),
                name + ": committed=" + log.committed() + " applying=" + log.applying() + " applied=" + log.applied()));
    }

    private static Optional<Cause> stalledDisk(Evidence e) {
        String name = MemberIds.member(e.id());
        Evidence.Writer disk = e.writer();
        return disk.stalledMillis() >= e.electionMillis() / STALLED_DIVISOR
                ? Optional.of(Cause.of(CauseCode.DISK_STALLED, e.id(),
                        name + "'s disk has been stalled for " + DurationText.of(disk.stalledMillis()),
                        name + ": a write is stuck, and " + disk.queued() + " more are queued behind it; the last sync took "
                                + DurationText.of(disk.syncs().lastMillis()))
                        .withDelay(disk.stalledMillis()))
                : Optional.empty();
    }

    /// A disk on which every sync takes half a heartbeat interval or more. It delays each write, even if none is waiting right now.
    static Optional<Cause> slowDisk(Evidence e) {
        Evidence.RecentSyncs syncs = e.writer().syncs();
        if (syncs.steadyMillis() < Math.max(SLOW_SYNC_MILLIS_MIN, e.tickMillis() / 2)) {
            return Optional.empty();
        }
        String name = MemberIds.member(e.id());
        String time = DurationText.of(syncs.steadyMillis());
        return Optional
                .of(new Cause(CauseCode.LOG_WRITER_QUEUE, e.id(), name + "'s disk is slow: it delays every entry by " + time + " or more",
                        "check that member's disk, and move other programs or the data directory to another disk",
                        List.of(name + ": each of the last five syncs took at least " + time + ", and the slower ones took "
                                + DurationText.of(Math.max(syncs.lastMillis(), syncs.repeatedMillis()))),
                        Math.max(syncs.steadyMillis(), syncs.repeatedMillis())));
    }

    /// A disk that stalls repeatedly, even if it works right now.
    static Optional<Cause> stallingDisk(Evidence e) {
        long stallMillis = e.writer().syncs().repeatedMillis();
        // a pause shorter than an election timeout is not noticed while the raft loop is busy
        boolean mayBePause = stallMillis < e.electionMillis() && e.cpu().collectionMillis() + e.cpu().throttledMillis() >= stallMillis;
        if (stallMillis < e.electionMillis() / STALLED_DIVISOR || mayBePause || 2 * longestPauseMillis(e) >= stallMillis) {
            return Optional.empty();
        }
        String name = MemberIds.member(e.id());
        return Optional.of(Cause.of(CauseCode.DISK_STALLED, e.id(), name + "'s disk stalls repeatedly for " + DurationText.of(stallMillis),
                name + ": a sync took this long both in the last 5 s and in the 5 s before; the last one took "
                        + DurationText.of(e.writer().syncs().lastMillis()))
                .withDelay(stallMillis));
    }

    static Optional<Cause> nearlyFullDisk(Evidence e) {
        long freeBytes = e.writer().freeBytes();
        String name = MemberIds.member(e.id());
        return !e.writer().full() && freeBytes >= 0 && freeBytes < FREE_BYTES_MIN
                ? Optional.of(
                        Cause.of(CauseCode.DISK_FULL, e.id(), name + "'s disk is nearly full", name + ": " + freeBytes + " bytes are free"))
                : Optional.empty();
    }

    /// A pause that ended recently. It may explain problems that have no other visible cause.
    static Optional<Cause> recentPause(Evidence e) {
        return ClusterState.isRecent(e, e.loop().lateAgoMillis()) ? Optional.of(pause(e)) : Optional.empty();
    }

    /// A pause in the period for which the member reports its longest sync.
    static Optional<Cause> pauseInSyncWindow(Evidence e) {
        long agoMillis = e.loop().lateAgoMillis();
        return agoMillis >= 0 && agoMillis <= SYNC_WINDOW_MILLIS ? Optional.of(pause(e)) : Optional.empty();
    }

    /// The longest pause of the process in the last ten seconds.
    static long longestPauseMillis(Evidence e) {
        return Math.max(e.cpu().longestLateMillis(), pauseInSyncWindow(e).isPresent() ? e.loop().lateMillis() : 0);
    }

    private static Cause pause(Evidence e) {
        Evidence.Loop loop = e.loop();
        String name = MemberIds.member(e.id());
        List<String> lines = new ArrayList<>(List.of(name + ": a tick was " + DurationText.of(loop.lateMillis()) + " late"));
        lines.addAll(machineLines(e));
        return Cause.of(CauseCode.PAUSED, e.id(),
                name + " was paused for " + DurationText.of(loop.lateMillis()) + " and resumed " + DurationText.of(loop.lateAgoMillis())
                        + " ago",
                lines);
    }

    /// The member's alarms that no other cause covers.
    static List<Cause> alarms(@Nullable Evidence e) {
        if (e == null) {
            return List.of();
        }
        return alarmsOf(e).filter(alarm -> !hasOwnCause(e, alarm)).map(alarm -> cause(e, alarm)).toList();
    }

    private static boolean hasOwnCause(Evidence e, Alarm alarm) {
        Effects row = Effects.of(alarm);
        boolean hasBackup = e.status() != null && e.status().backup() != null;
        return row == Effects.DISK_FULL || row == Effects.COPY_STOPPED || (row == Effects.ROLLED_BACK && hasBackup)
                || PlaceTrouble.covers(alarm);
    }

    static Stream<Alarm> alarmsOf(Evidence e) {
        return e.status() == null ? Stream.empty() : e.status().alarms().stream();
    }

    /// Whether the alarm is about a fault of the member itself, with which it still serves.
    static boolean isOwnWarning(Alarm alarm) {
        return Effects.of(alarm).etcd.isOwn() && Effects.of(alarm).severity == Effects.Severity.WARNING;
    }

    /// Whether an alarm says that puts stay rejected until `alarm disarm`.
    static boolean needsDisarming(Alarm alarm) {
        return Effects.of(alarm) == Effects.STORE_FULL && AlarmText.facts(alarm, MemberCondition.StoreFull.class).needsDisarming();
    }

    static Cause cause(Evidence e, Alarm alarm) {
        CauseCode code = Effects.of(alarm) == Effects.STORE_FULL ? CauseCode.STORE_FULL : CauseCode.ALARM;
        // several members can have the same alarm; if it names no member, the duplicates are merged
        long member = Effects.of(alarm) == Effects.CONNECTION_LIMIT || isOwnWarning(alarm) ? e.id() : 0;
        return new Cause(code, member, (code == CauseCode.ALARM ? alarm.code() + ": " : "") + alarm.detail(), alarm.next(),
                List.of(), 0);
    }
}
