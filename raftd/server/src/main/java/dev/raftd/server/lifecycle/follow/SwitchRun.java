package dev.raftd.server.lifecycle.follow;

import static dev.raftd.server.lifecycle.follow.SwitchChecks.obstacle;

import dev.raftd.server.lifecycle.follow.CopyContext.NotApplied;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.SwitchAttempt;
import dev.raftd.server.store.kv.SwitchAttempt.SwitchStep;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One switch, on the leader of its term. It never clears its fence: [SourceFence] does that once the store has given the switch up.
record SwitchRun(CopyContext context, SwitchAttempt attempt) {
    private static final Logger LOG = LoggerFactory.getLogger(CopyDriver.class);

    void run(SwitchChecks checks) throws NotApplied {
        try (SourceMembers source = new SourceMembers(context)) {
            String checked = checks.run(source);
            if (attempt.options().isDryRun()) {
                context.advance(attempt.term(), attempt, SwitchStep.READY, checked);
            } else {
                takeOver(source.leaderFirst(), checked);
            }
        } catch (SourceException e) {
            context.advance(attempt.term(), attempt, SwitchStep.REFUSED, e.detail());
        }
    }

    private void takeOver(List<SourceMember> members, String checked) throws NotApplied {
        long startMillis = context.clock().now();
        context.advance(attempt.term(), attempt, SwitchStep.PAUSING, checked);
        try {
            long revision = fenceAndDrain(members);
            long pauseMillis = context.clock().now() - startMillis;
            context.commit(new FollowCommand.AdvanceSwitch(attempt.term(), attempt.request(), SwitchStep.DONE, "", revision, pauseMillis));
            LOG.info("switched at revision {}: this cluster accepts writes; stop the source, and then run 'raftctl follow finish'",
                    revision);
        } catch (SourceException | NotApplied e) {
            // refused if a takeover with an unknown outcome was committed after all
            context.advance(attempt.term(), attempt, SwitchStep.UNDOING, String.valueOf(e.getMessage()));
        }
    }

    /// Returns the source's last revision, once the copy has everything.
    private long fenceAndDrain(List<SourceMember> members) throws SourceException, NotApplied {
        SourceMember member = members.getFirst();
        member.changes().setFence(attempt.fence(), true);
        prove(member);
        long revision = member.revision();
        if (!context.awaitRevision(revision, attempt.options().pauseMillis())) {
            throw obstacle("the copy has not reached the source's last revision " + revision + " in time; repeat the switch "
                    + "with a longer --max-pause, or under less load");
        }
        UnwatchedState rest = new UnwatchedState(context, attempt.term(), member);
        rest.copyCompaction();
        compare(member, rest.copyLeases(false));
        prove(member);
        // each member applies the log by itself, and one that differs may have acknowledged other revisions
        for (SourceMember each : members) {
            long last = each.revision();
            if (last != revision) {
                throw obstacle("a member of the fenced source is at revision " + last + " instead of " + revision
                        + "; compare 'etcdctl endpoint hashkv --cluster' on the source, and replace a member that differs");
            }
        }
        return revision;
    }

    /// Of two copies that switch at the same time, at least one sees the other's fence here.
    private void prove(SourceMember member) throws SourceException {
        if (!member.changes().isFenced(attempt.fence())) {
            throw obstacle(
                    "the source accepts changes in spite of the fence; make sure that nothing disarms its alarms, and repeat the switch");
        }
        SourceMember.Facts facts = member.refresh();
        if (!facts.corruptIds().contains(attempt.fence()) || !SwitchWarnings.alarms(facts, attempt).isEmpty()) {
            throw obstacle(
                    "the source's alarms have changed; see 'alarm list' of raftctl or etcdctl there, and make sure that no other copy switches");
        }
    }

    private void compare(SourceMember member, int leases) throws SourceException {
        long keys = member.keyCount();
        SourceMember.AuthVersion users = member.requireAuthVersionUnlessOpen();
        try (StoreView view = context.host().store()) {
            long ownKeys = view.range(RangeQuery.of(KeyRange.ALL).countOnly()).count();
            long ownLeases = view.leases().stream().filter(lease -> !lease.isPlaceholder()).count();
            if (keys != ownKeys || leases != ownLeases || view.leases().stream().anyMatch(Lease::isPlaceholder)) {
                throw obstacle("the source has " + keys + " keys and " + leases + " leases, but the copy has " + ownKeys + " and "
                        + ownLeases + "; run 'raftctl follow verify', and repeat the switch");
            }
            AuthState own = view.auth();
            if (users != null && !users.equals(new SourceMember.AuthVersion(own.isEnabled(), own.revision()))) {
                throw obstacle("the source's users or roles have changed during the switch; repeat it");
            }
        }
    }
}
