package dev.raftd.server.sim;

import dev.raftd.server.incarnation.Occupant;
import dev.raftd.server.incarnation.SenderRules;
import dev.raftd.server.replica.AddressKeeper;
import dev.raftd.server.transport.PeerDirectory;
import java.util.Map;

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
        long[] index = {-1};
        RepairMachine other = world.at(url);
        RepairMember member = other != null && world.isConnected(machine, other) ? other.member() : null;
        if (member != null) {
            member.machine.run(() -> member.state(id, state -> index[0] = state.acknowledgedIndex()));
        }
        return index[0];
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
