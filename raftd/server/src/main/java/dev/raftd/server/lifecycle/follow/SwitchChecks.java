package dev.raftd.server.lifecycle.follow;

import dev.raftd.server.lifecycle.follow.CopyContext.NotApplied;
import dev.raftd.server.lifecycle.follow.SourceException.SourceFault;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.SwitchAttempt;
import java.util.List;
import java.util.function.LongSupplier;

/// What must hold before a switch pauses any write.
record SwitchChecks(CopyContext context, SwitchAttempt attempt, LongSupplier watchedMember, Verifier verifier) {
    private static final long LAG_MILLIS_MAX = 200;
    /// One slow commit is no lag.
    private static final int LAG_SAMPLES = 5;
    private static final double FILL_MAX = 0.9;

    /// Runs a verification, and stores its result.
    @FunctionalInterface
    interface Verifier {
        FollowState.Verification verify() throws NotApplied;
    }

    /// Returns what was checked.
    ///
    /// @throws SourceException why the switch must not begin
    String run(SourceMembers source) throws SourceException, NotApplied {
        checkCopy(context.host().state());
        for (SourceMember member : source.leaderFirst()) {
            checkAlarms(member.facts());
            checkSize(member.facts().sizeBytes(), quotaBytes(member));
        }
        OtherClients clients = attempt.options().skipsClients() ? null : new OtherClients(context.clock(), source);
        if (clients != null) {
            clients.observe(watchedMember);
        }
        FollowState.Verification verification = verifier.verify();
        if (verification.verdict() != FollowState.Verdict.EQUAL) {
            throw obstacle("the verification has failed: " + verification.detail());
        }
        checkLag(source.leaderFirst().getFirst());
        if (clients != null) {
            clients.requireNoCalls();
        }
        return "the copy equals its source at revision " + verification.revision() + " and lags by less than " + LAG_MILLIS_MAX
                + " ms, the source has no alarm, and " + (clients == null ? "its clients were not checked" : "no other client uses it");
    }

    static SourceException obstacle(String reason) {
        return new SourceException(SourceFault.REFUSED, reason);
    }

    static SourceException obstacle(String reason, String next) {
        return new SourceException(SourceFault.REFUSED, reason, next);
    }

    private static void checkCopy(StoreState store) throws SourceException {
        if (store.isFull() || store.spaceAlarm() || store.corruptAlarm()) {
            throw obstacle("the copy is full or has an alarm, so it would refuse writes; run 'raftctl why' for the next step");
        }
    }

    /// etcd 3.4 and 3.5 report it only in their metrics; 0 if it is unknown.
    static long quotaBytes(SourceMember member) {
        try {
            return member.facts().quotaBytes() > 0 ? member.facts().quotaBytes() : member.use().quotaBytes();
        } catch (SourceException e) {
            // the check of the clients fails for the same reason, unless the operator has waived it
            return 0;
        }
    }

    private void checkAlarms(SourceMember.Facts facts) throws SourceException {
        List<String> alarms = SwitchWarnings.alarms(facts, attempt);
        if (!alarms.isEmpty()) {
            throw obstacle("the source has the alarm " + String.join(" and ", alarms) + "; " + SwitchWarnings.ALARM_NEXT);
        }
    }

    /// A NOSPACE alarm after the fence would disable it.
    private static void checkSize(long sizeBytes, long quotaBytes) throws SourceException {
        if (quotaBytes > 0 && sizeBytes >= FILL_MAX * quotaBytes) {
            throw obstacle("the source's database has " + sizeBytes + " bytes, and its quota is " + quotaBytes
                    + "; compact and defragment the source, or raise its quota");
        }
    }

    private void checkLag(SourceMember member) throws SourceException {
        for (int i = 0; i < LAG_SAMPLES; i++) {
            if (context.awaitRevision(member.revision(), LAG_MILLIS_MAX)) {
                return;
            }
        }
        throw obstacle("the copy lags by more than " + LAG_MILLIS_MAX + " ms; repeat the switch when 'raftctl follow status' shows less");
    }
}
