package dev.raftd.simulation.world;

import dev.raftd.api.MembersResponse;
import dev.raftd.server.lifecycle.incarnation.SenderRules;
import dev.raftd.server.network.transport.ClusterView;
import dev.raftd.server.replica.statecheck.HashRequest;
import dev.raftd.server.replica.statecheck.HashResponse;
import org.jspecify.annotations.Nullable;

/// What a process runs around its replica: how it starts, what it tells its peer port, and how it stops.
public abstract class SimDaemon implements ClusterView {
    /// What a machine runs.
    public interface Program {
        SimDaemon launch(SimProcess process);
    }

    protected final SimProcess process;

    protected SimDaemon(SimProcess process) {
        this.process = process;
    }

    /// Leads to [SimProcess#load] and [SimProcess#serve], unless the start fails.
    protected abstract void start();

    /// Called when the member has applied its own removal.
    protected abstract void stopAfterRemoval();

    /// Decides where a sender runs.
    protected SenderRules.Verdict admit(SenderRules sender) {
        return SenderRules.Verdict.AT_STORED_URL;
    }

    /// Called when a stream of messages begins.
    protected void accepted(SimProcess sender) {}

    /// Passes on a peer's rejection of a handshake.
    protected void rejected(Runnable notification) {
        notification.run();
    }

    /// Called when one of the process's threads has failed.
    protected void halt(Throwable cause) {
        process.exit(cause);
    }

    @Override
    public MembersResponse members() {
        return process.replica().membersNow();
    }

    @Override
    public @Nullable HashResponse hashes(HashRequest request) {
        return process.replica().answer(request);
    }

    @Override
    public boolean isRemoved(long id) {
        return process.replica().isRemoved(id);
    }

    @Override
    public boolean isRemovedDurably(long id) {
        return process.replica().isRemovedDurably(id);
    }

    @Override
    public void removed(long reporter) {
        process.run(() -> process.replica().removalConfirmedBy(reporter));
    }

    @Override
    public void failed(Throwable cause) {
        process.failed(cause);
    }
}
