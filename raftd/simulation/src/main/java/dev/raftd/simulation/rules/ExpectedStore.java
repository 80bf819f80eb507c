package dev.raftd.simulation.rules;

import dev.raftd.raftpb.Entry;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.AuthRefusal;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandText;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.WriteResult;
import dev.raftd.simulation.check.StoreModel;
import dev.raftd.simulation.world.Rule;
import dev.raftd.simulation.world.World;
import java.util.ArrayList;
import java.util.List;

/// Applies the committed commands to a [StoreModel], which shares no code with the store, and compares results, keys and leases. Keeps all
/// changes since the beginning, to check what watches report.
public final class ExpectedStore {
    private static final int COMPARISON_INTERVAL = 32;

    private final World world;
    private final StoreModel model = new StoreModel();
    /// The changes of each revision, starting at revision 2.
    private final List<List<StoreModel.ModelVersion>> changes = new ArrayList<>();
    private int commands;

    ExpectedStore(World world) {
        this.world = world;
    }

    /// Checks the store's decision on a committed proposal, and applies a change of users or roles to the model.
    void authorized(Entry e, Proposal proposal, WriteResult result) {
        AuthRefusal.Reason expected = model.auth().denial(proposal.requester(), proposal.command());
        if (expected == null && proposal.command() instanceof AuthCommand command) {
            expected = model.auth().apply(command);
            world.coverage.hit(expected == null ? "command on users or roles applied" : "command on users or roles failed");
        } else if (expected != null) {
            world.coverage.hit("write denied: " + expected);
        } else if (proposal.requester() instanceof Requester.User user && !user.name().equals(AuthState.ROOT)) {
            world.coverage.hit("write of a user permitted");
        }
        AuthRefusal actual = result instanceof WriteResult.WriteRefused refused ? refused.auth() : null;
        if (expected != (actual == null ? null : actual.reason())) {
            world.violated(Rule.PERMISSION, "entry " + e.index() + ", " + CommandText.of(e.data()) + ", gives " + result + " instead of "
                    + (expected == null ? "being permitted" : expected));
        }
    }

    /// Applies a committed command to the model, and compares its result.
    void applied(Entry e, Command command, WriteResult result) {
        WriteResult expected = model.apply(command, e.index(), e.term());
        if (!model.lastChanges().isEmpty()) {
            changes.add(model.lastChanges());
        }
        if (!expected.equals(result)) {
            world.violated(Rule.STORE, "entry " + e.index() + ", " + CommandText.of(command) + ", gives " + result + " instead of "
                    + expected);
        }
        commands++;
    }

    boolean isComparisonDue() {
        return commands % COMPARISON_INTERVAL == 0;
    }

    /// @param store a view of the store after the last applied command
    void compare(StoreView store) {
        boolean same = store.revision() == model.revision() && store.compactedRevision() == model.compacted() && equal(store, 0)
                && (model.compacted() == 0 || equal(store, model.compacted()))
                && store.leases().stream().map(Lease::id).toList().equals(List.copyOf(model.leases()))
                && model.auth().matches(store.auth());
        if (!same) {
            world.violated(Rule.STORE, "the store at index " + store.appliedIndex() + " and revision " + store.revision()
                    + " differs from the result of the committed commands");
        }
    }

    private boolean equal(StoreView store, long revision) {
        RangeQuery all = RangeQuery.of(KeyRange.ALL).at(revision);
        return store.range(all).equals(model.query(all));
    }

    /// The compacted revision after the last committed entry.
    long compacted() {
        return model.compacted();
    }

    long revision() {
        return model.revision();
    }

    /// The changes to a range of keys between two revisions, both inclusive.
    public List<StoreModel.ModelVersion> changes(long from, long to, KeyRange keys) {
        List<StoreModel.ModelVersion> found = new ArrayList<>();
        for (long revision = Math.max(2, from); revision <= Math.min(to, model.revision()); revision++) {
            changes.get((int) revision - 2).stream().filter(v -> keys.contains(v.kv().key())).forEach(found::add);
        }
        return found;
    }
}
