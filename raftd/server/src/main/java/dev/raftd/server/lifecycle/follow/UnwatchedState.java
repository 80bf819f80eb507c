package dev.raftd.server.lifecycle.follow;

import dev.raftd.server.lifecycle.follow.CopyContext.NotApplied;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.Command.GrantLease;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.ImportedUsers;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.mvcc.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Copies what a watch does not report, from a member that is [up to date][SourceLink#upToDate].
record UnwatchedState(CopyContext context, long term, SourceMember member) {
    private static final int LEASES_PER_ENTRY = 1_000;
    private static final long USERS_MILLIS = 3_000;

    /// Repeats the source's compaction once the copy has passed that revision.
    void copyCompaction() throws SourceException, NotApplied {
        Position position = context.host().state().position();
        long compacted = member.compactedAbove(Math.max(1, position.compacted()));
        if (compacted != 0 && compacted <= context.host().state().revision()) {
            context.commit(new FollowCommand.CopyCompaction(term, compacted));
        }
    }

    /// @param rereads whether to read the time to live of known leases, too: a client may have granted an id again between two polls
    /// @return the number of the source's leases
    int copyLeases(boolean rereads) throws SourceException, NotApplied {
        // read first, so that it has no lease that is too new for the list
        Map<Long, Lease> known = new TreeMap<>();
        try (StoreView view = context.host().store()) {
            view.leases().forEach(lease -> known.put(lease.id(), lease));
        }
        var _ = member.revision();
        List<Long> listed = member.leases();
        List<GrantLease> granted = new ArrayList<>();
        List<Long> ended = new ArrayList<>();
        for (long id : listed) {
            Lease lease = known.remove(id);
            long knownSeconds = lease == null || lease.isPlaceholder() ? 0 : lease.ttlSeconds();
            long seconds = knownSeconds == 0 || rereads ? member.lease(id).grantedSeconds() : 0;
            if (seconds > 0 && seconds != knownSeconds) {
                granted.add(new GrantLease(id, seconds));
            }
            commitIf(granted.size() == LEASES_PER_ENTRY, granted, ended);
        }
        for (long id : known.keySet()) {
            try (StoreView view = context.host().store()) {
                if (view.leaseKeys(id).isEmpty()) {
                    ended.add(id);
                }
            }
            commitIf(ended.size() == LEASES_PER_ENTRY, granted, ended);
        }
        commitIf(!granted.isEmpty() || !ended.isEmpty(), granted, ended);
        return listed.size();
    }

    private void commitIf(boolean isDue, List<GrantLease> granted, List<Long> ended) throws SourceException, NotApplied {
        if (isDue) {
            context.users().await(context.users().ask(member), USERS_MILLIS);
            context.commit(new FollowCommand.CopyLeases(term, granted, ended));
            granted.clear();
            ended.clear();
        }
    }

    /// @param insists whether to download the users of a source that does not report their changes
    void copyUsers(boolean insists) throws SourceException, NotApplied {
        AuthState known = context.host().state().auth();
        SourceMember.AuthVersion reported = member.authVersion();
        if (reported == null ? !insists : reported.equals(new SourceMember.AuthVersion(known.isEnabled(), known.revision()))) {
            return;
        }
        if (reported != null) {
            SourceUsers.requireNotOlder(reported.revision(), known);
        }
        ImportedUsers users = member.users();
        // a snapshot has no cluster id
        var _ = member.revision();
        SourceUsers.requireNotOlder(users.revision(), known);
        if (users.isNewerThan(known)) {
            context.commit(new FollowCommand.CopyUsers(term, users));
        }
    }
}
