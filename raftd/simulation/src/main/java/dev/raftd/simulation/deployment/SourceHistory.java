package dev.raftd.simulation.deployment;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.lifecycle.follow.SourceMember.AuthVersion;
import dev.raftd.server.store.kv.ApplyResult;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.AuthUser;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.ImportedUsers;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.StoreImport;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.WriteResult;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.ValueFiles;
import java.util.ArrayList;
import java.util.List;

/// One unbranched history of a simulated source, in a store without a log.
public final class SourceHistory {
    /// A revision of this history.
    public record Moment(List<KeyValue> keys, List<KeyValue> events, int commands, long nanos, UserMark users) {}

    /// The users after a number of commands.
    public record UserMark(AuthVersion version, int commands) {}

    public final long clusterId;
    private final KvStore store = new KvStore();
    private final List<Command> commands = new ArrayList<>();
    /// By revision, from 1.
    private final List<Moment> moments = new ArrayList<>(
            List.of(new Moment(List.of(), List.of(), 0, 0, new UserMark(new AuthVersion(false, 1), 0))));
    /// The number of commands when authentication was last disabled.
    private int openCommands;

    SourceHistory(long clusterId) {
        this.clusterId = clusterId;
        store.publish();
    }

    /// The history after a restore of one of this history's revisions.
    SourceHistory restoredAt(long revision, long newClusterId, long nanos) {
        SourceHistory restored = new SourceHistory(newClusterId);
        commands.subList(0, moment(revision).commands).forEach(command -> restored.apply(command, nanos));
        return restored;
    }

    public WriteResult apply(Command command, long nanos) {
        commands.add(command);
        Proposal proposal = new Proposal(new ProposalOrigin(1, 1, commands.size()), Requester.MEMBER, null, command);
        ApplyResult applied = store.apply(new Entry(1, commands.size(), EntryType.NORMAL, CommandCodec.encode(proposal)));
        openCommands = store.publish().auth().isEnabled() ? openCommands : commands.size();
        if (store.publish().revision() > moments.size()) {
            try (StoreView view = store.view()) {
                List<KeyValue> events = new ArrayList<>();
                view.events(view.revision(), version -> events.add(keyValue(version)));
                moments.add(new Moment(keys(view), events, commands.size(), nanos, userMark()));
            }
        }
        return ((ApplyResult.AppliedWrite) applied).result();
    }

    public UserMark userMark() {
        AuthState auth = store.publish().auth();
        return new UserMark(new AuthVersion(auth.isEnabled(), auth.revision()), commands.size());
    }

    /// Whether a store has these users or newer ones, or this history has shown everything to any client since.
    public boolean isProtectedBy(StoreView other, UserMark mark) {
        long revision = other.auth().revision();
        return openCommands >= mark.commands || revision > mark.version.revision()
                || (revision == mark.version.revision() && other.auth().isEnabled());
    }

    public long revision() {
        return moments.size();
    }

    public Moment moment(long revision) {
        return moments.get(Math.toIntExact(revision - 1));
    }

    long compacted() {
        return store.publish().position().compacted();
    }

    public StoreView view() {
        return store.view();
    }

    /// Whether a store has the keys that this history had at the store's revision.
    boolean contains(StoreView other) {
        return other.revision() <= revision() && moment(other.revision()).keys.equals(keys(other));
    }

    private static List<KeyValue> keys(StoreView view) {
        return view.range(Bytes.EMPTY, null, Integer.MAX_VALUE);
    }

    private static KeyValue keyValue(KeyVersion version) {
        return new KeyValue(version.key(), version.value(), version.createRevision(), version.modRevision(), version.version(),
                version.lease());
    }

    /// As from a snapshot of etcd, which does not say when a password was set.
    public static ImportedUsers users(StoreView view) {
        long revision = view.auth().revision();
        return new ImportedUsers(view.auth().isEnabled(), revision, view.auth().users().values().stream()
                .map(user -> new AuthUser(user.name(), user.password(), user.noPassword(), user.roles(), revision)).toList(),
                List.copyOf(view.auth().roles().values()));
    }

    KvStore snapshot() {
        StoreImport copy = new StoreImport(ValueFiles.NONE);
        try (StoreView view = view()) {
            view.versions(KeyRange.ALL, version -> {
                if (version.isTombstone()) {
                    copy.delete(version.key(), version.modRevision(), version.sub());
                } else {
                    copy.put(keyValue(version), version.sub(), 0, 0);
                }
                return true;
            });
            view.leases().forEach(lease -> copy.lease(lease.id(), lease.ttlSeconds(), 0));
            copy.auth(users(view));
            return copy.finish(view.compactedRevision());
        }
    }
}
