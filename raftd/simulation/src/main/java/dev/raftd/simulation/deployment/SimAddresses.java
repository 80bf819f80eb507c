package dev.raftd.simulation.deployment;

import dev.raftd.server.lifecycle.incarnation.Occupant;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.replica.guard.AddressKeeper;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How a process finds out who runs at a peer URL. The questions take no time, and a paused or unreachable machine leaves them unanswered.
record SimAddresses(Deployment cluster, SimProcess process) implements AddressKeeper.Network {
    boolean reaches(SimNode other) {
        return other.equals(process.node()) || (cluster.world.net.isConnected(process.node(), other) && !other.isPaused());
    }

    @Override
    public Occupant occupant(String url) {
        SimNode other = cluster.world.at(url);
        if (other == null || !reaches(other)) {
            return Occupant.none(other == null ? cluster.unusedAddresses : Occupant.Presence.SILENT);
        }
        SimProcess member = other.member();
        return member == null ? Occupant.none(Occupant.Presence.NO_MEMBER) : FullDaemon.of(member).asOccupant();
    }

    @Override
    public long acknowledgedIndex(String url) {
        PeerState state = state(url, process.id());
        return state == null ? -1 : state.acknowledgedIndex();
    }

    @Override
    public @Nullable PeerState knowledge(long peer, long about) {
        return state(peer == process.id() ? process.node().url() : process.transport().urlOf(peer), about);
    }

    private @Nullable PeerState state(String url, long about) {
        List<PeerState> answers = new ArrayList<>();
        SimProcess member = cluster.world.memberAt(url);
        if (member != null && reaches(member.node())) {
            FullDaemon.of(member).state(about, answers::add);
            if (answers.isEmpty()) {
                member.loopNow();
            }
        }
        return answers.isEmpty() ? null : answers.getFirst();
    }

    @Override
    public Map<Long, String> detours() {
        return process.transport().detours();
    }

    @Override
    public void detour(long member, String url) {
        process.transport().detour(member, url);
    }
}
