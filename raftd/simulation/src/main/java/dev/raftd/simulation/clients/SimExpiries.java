package dev.raftd.simulation.clients;

import dev.raftd.api.Bytes;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.Write;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.List;

/// Makes a lease expire while its leader cannot reach the other members. This produces two rare cases:
///
/// - The leader has too many uncommitted entries, so it drops its own expiry proposal. It must propose the expiry again.
/// - The lease was revoked and granted again, but neither is committed when the leader proposes the expiry. The new lease must survive.
public final class SimExpiries {
    /// [SimLeases] uses lower ids.
    private static final long LEASE = 100;
    private static final long LONG_SECONDS = 60;
    private static final Bytes FILLER = Bytes.utf8("filler");
    private static final int FILL_BYTES_MAX = 64 << 10;
    /// Less than the shortest election timeout, which is five ticks.
    private static final int CUT_TICKS = 4;

    private final SimClients workload;
    private final World world;
    private final SimProcess leader;
    private final boolean grantsAgain;
    private boolean over;

    public SimExpiries(SimClients workload, SimProcess leader) {
        this.workload = workload;
        world = workload.world;
        this.leader = leader;
        grantsAgain = world.parameters.limits().flow().uncommittedBytes() > FILL_BYTES_MAX || world.random.fork("expiries").percent(50);
    }

    public void begin() {
        leader.requests().write(workload.users.root(), new Command.GrantLease(LEASE, 1), null, (Result<CommandResult> answer) -> {
            if (answer instanceof Result.Ok<CommandResult>) {
                long expiryNanos = ticksNanos(1_000 / world.parameters.tickMillis() + 1);
                world.events.after(expiryNanos - ticksNanos(CUT_TICKS / 2), this::cut);
                world.events.after(expiryNanos + ticksNanos(CUT_TICKS), () -> over = true);
            } else {
                over = true;
            }
        });
        leader.wakeLoop();
    }

    public boolean isOver() {
        return over || !leader.isServing();
    }

    /// Converts ticks of the leader's clock to virtual time.
    private long ticksNanos(long ticks) {
        return ticks * world.parameters.tickMillis() * RunParameters.MILLIS / leader.node().clockRate() * 1_000;
    }

    private void cut() {
        if (!leader.isServing()) {
            return;
        }
        world.net.isolate(leader.id(), ticksNanos(CUT_TICKS));
        if (grantsAgain) {
            world.coverage.hit("lease granted again as it expires");
            write(new Command.RevokeLease(LEASE));
            write(new Command.GrantLease(LEASE, LONG_SECONDS));
        } else {
            world.coverage.hit("lease expires while the leader rejects writes");
            Operation put = new Operation.Put(FILLER, Bytes.of(new byte[(int) world.parameters.limits().flow().uncommittedBytes()]));
            // the second operation distinguishes this from the clients' writes, whose history is checked
            write(new Write(List.of(), List.of(put, RangeQuery.of(KeyRange.of(FILLER)).countOnly()), List.of()));
        }
        leader.wakeLoop();
    }

    private void write(Command command) {
        leader.requests().write(workload.users.root(), command, null, (Result<CommandResult> answer) -> {});
    }
}
