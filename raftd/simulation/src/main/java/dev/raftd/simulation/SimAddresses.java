package dev.raftd.simulation;

import dev.raftd.server.lifecycle.incarnation.Occupant;
import dev.raftd.server.lifecycle.incarnation.SenderRules;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.network.transport.PeerDirectory;
import dev.raftd.server.replica.guard.AddressKeeper;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How a [RepairMember] finds its peers. The questions take no time.
record SimAddresses(RepairWorld world, RepairMachine machine, long id, PeerDirectory directory) implements AddressKeeper.Network {
    @Override
    public SenderRules.Verdict admit(SenderRules rules) {
        SenderRules.Verdict verdict = AddressKeeper.Network.super.admit(rules);
        world.coverage.hit("sender: " + verdict);
        return verdict;
    }

    @Override
    public Occupant occupant(String url) {
        return world.occupant(machine, url);
    }

    @Override
    public long acknowledgedIndex(String url) {
        PeerState state = state(url, id);
        return state == null ? -1 : state.acknowledgedIndex();
    }

    @Override
    public @Nullable PeerState knowledge(long peer, long about) {
        return state(peer == id ? machine.url : directory.urlOf(peer), about);
    }

    private @Nullable PeerState state(String url, long about) {
        List<PeerState> answers = new ArrayList<>();
        RepairMachine other = world.at(url);
        RepairMember member = other != null && world.isConnected(machine, other) ? other.member() : null;
        if (member != null) {
            member.machine.run(() -> member.state(about, answers::add));
        }
        return answers.isEmpty() ? null : answers.getFirst();
    }

    @Override
    public Map<Long, String> detours() {
        return directory.detours();
    }

    @Override
    public void detour(long member, String url) {
        if (directory.answerAt(member, url)) {
            machine.trace("answers " + member + " at " + url);
        }
    }
}
