package dev.raftd.server.follow;

import dev.raftd.server.follow.CopyContext.NotApplied;
import dev.raftd.server.follow.SourceException.SourceFault;
import dev.raftd.server.kv.FollowState;
import dev.raftd.server.kv.StoreState;
import dev.raftd.server.kv.SwitchAttempt;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// What must hold before a switch pauses any write. Owns the connections of the switch. Confined to one thread.
final class SwitchChecks implements AutoCloseable {
    private static final long LAG_MILLIS_MAX = 200;
    /// One slow commit is no lag.
    private static final int LAG_SAMPLES = 5;
    private static final double FILL_MAX = 0.9;

    /// Runs a verification, and stores its result.
    @FunctionalInterface
    interface Verifier {
        FollowState.Verification verify() throws NotApplied;
    }

    private final CopyContext context;
    private final SwitchAttempt attempt;
    private final Verifier verifier;
    /// By URL.
    private final Map<String, SourceMember> reached = new LinkedHashMap<>();
    private final List<SourceException> failures = new ArrayList<>();

    SwitchChecks(CopyContext context, SwitchAttempt attempt, Verifier verifier) {
        this.context = context;
        this.attempt = attempt;
        this.verifier = verifier;
    }

    /// The source's members that have answered, its leader first.
    List<SourceMember> members() {
        return reached.values().stream().sorted(Comparator.comparing(member -> !member.facts().isLeader())).toList();
    }

    /// Returns what was checked.
    ///
    /// @throws SourceException why the switch must not begin
    String run() throws SourceException, NotApplied {
        checkCopy(context.host().state());
        connect();
        for (SourceMember member : members()) {
            checkAlarms(member.facts());
        }
        OtherClients clients = attempt.options().skipsClients() ? null : new OtherClients(context.clock(), reached);
        if (clients != null) {
            clients.requireAllMembers(failures, members().getFirst().voters());
            clients.observe();
        }
        for (SourceMember member : members()) {
            checkSize(member.facts().sizeBytes(), Math.max(member.facts().quotaBytes(), clients == null ? 0 : clients.quotaBytes()));
        }
        FollowState.Verification verification = verifier.verify();
        if (verification.verdict() != FollowState.Verdict.EQUAL) {
            throw obstacle("the verification has failed: " + verification.detail());
        }
        checkLag(members().getFirst());
        if (clients != null) {
            clients.requireNoCalls();
        }
        return "the copy equals its source at revision " + verification.revision() + " and lags by less than " + LAG_MILLIS_MAX
                + " ms, the source has no alarm, and " + (clients == null ? "its clients were not checked" : "no other client uses it");
    }

    static SourceException obstacle(String reason) {
        return new SourceException(SourceFault.REFUSED, reason);
    }

    private static void checkCopy(StoreState store) throws SourceException {
        if (store.isFull() || store.spaceAlarm() || store.corruptAlarm()) {
            throw obstacle("the copy is full or has an alarm, so it would refuse writes; run 'raftctl why' for the next step");
        }
    }

    private void connect() throws SourceException {
        for (String url : context.urls().stream().distinct().toList()) {
            try {
                reached.put(url, context.connect(url));
            } catch (SourceException e) {
                failures.add(e);
            }
        }
        if (reached.isEmpty()) {
            throw failures.getFirst();
        }
    }

    private void checkAlarms(SourceMember.Facts facts) throws SourceException {
        List<String> alarms = SwitchWarnings.alarms(facts, attempt);
        if (!alarms.isEmpty()) {
            throw obstacle("the source has the alarm " + String.join(" and ", alarms)
                    + "; resolve it there, unless it is the fence of another copy that has replaced the source");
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

    @Override
    public void close() {
        reached.values().forEach(SourceMember::close);
    }
}
