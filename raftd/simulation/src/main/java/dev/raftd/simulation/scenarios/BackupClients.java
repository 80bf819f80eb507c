package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.world.BrokenInvariant.check;
import static dev.raftd.simulation.world.RunParameters.SECOND;

import dev.raftd.api.Bytes;
import dev.raftd.api.WriteResponse;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.store.kv.Ancestry.LostChanges;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.simulation.deployment.Deployment;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// The clients of a [BackupSimulation]. They check that a member with an unaccepted rollback refuses them, and remember the revisions
/// that they have seen.
@NullMarked
final class BackupClients {
    private static final int READ_PERCENT = 20;

    /// The highest revision in any answer, from any history.
    long seenRevision;
    long acknowledgedWrites;
    long servedReads;
    private final Deployment cluster;
    private final World world;
    private final SeededRandom random;
    private long writes;

    BackupClients(Deployment cluster) {
        this.cluster = cluster;
        world = cluster.world;
        random = world.random.fork("clients");
    }

    /// The rollbacks in a member's store that no operator has accepted, or passed with a restore.
    static List<LostChanges> openLosses(SimProcess member) {
        return member.turns().store().ancestry().losses().stream().filter(loss -> !loss.isPassed()).toList();
    }

    long answers() {
        return acknowledgedWrites + servedReads;
    }

    void run() {
        // a member opens its client port after the replay of its log
        List<SimProcess> serving = cluster.running().stream().filter(member -> member.replica().recovered().isDone()).toList();
        if (!serving.isEmpty()) {
            SimProcess member = random.pick(serving);
            write(member);
            if (random.percent(READ_PERCENT)) {
                read(member);
            }
            member.wakeLoop();
        }
        world.events.after(random.between(1, random.percent(2) ? 10 * SECOND : SECOND / 2), this::run);
    }

    private void write(SimProcess member) {
        List<LostChanges> known = openLosses(member);
        Bytes key = Bytes.utf8("key-" + writes++);
        member.replica().requests().write(KeyWrite.put(key, key, KeyWrite.UNCONDITIONAL), null, result -> {
            if (result instanceof Result.Ok<WriteResponse>(WriteResponse response)) {
                acknowledgedWrites++;
                seenRevision = Math.max(seenRevision, response.revision());
                requireAccepted(member, known, "acknowledges a write");
            } else if (!known.isEmpty()) {
                world.coverage.hit("write refused after a rollback");
            }
        });
    }

    /// Asks the replica as the gate does before it answers a linearizable read.
    private void read(SimProcess member) {
        member.replica().requests().read(false, result -> {
            if (result instanceof Result.Ok<StoreView>(StoreView view)) {
                try (view) {
                    if (member.replica().requests().outdatedReason() != null) {
                        world.coverage.hit("read refused after a rollback");
                        return;
                    }
                    servedReads++;
                    seenRevision = Math.max(seenRevision, view.revision());
                    requireAccepted(member, view.ancestry().losses(), "answers a linearizable read");
                }
            }
        });
    }

    private static void requireAccepted(SimProcess member, List<LostChanges> known, String service) {
        check(Collections.disjoint(known, openLosses(member)), "REFUSES", member.node().name() + " " + service + ", but lacks " + known);
    }

    /// A watch that resumes after an earlier revision must find it compacted.
    static void requireBeyond(long earlierRevision, SimProcess member) {
        StoreState store = member.turns().store();
        check(Math.min(store.revision(), store.position().compacted()) > earlierRevision + 1, "NEW_REVISIONS",
                "clients have seen revision " + earlierRevision + ", but " + member.node().name() + " continues at " + store.position());
    }
}
