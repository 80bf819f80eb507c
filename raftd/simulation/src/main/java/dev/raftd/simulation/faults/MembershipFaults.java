package dev.raftd.simulation.faults;

import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.Outcome;
import dev.raftd.raftpb.ConfState;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.store.members.MemberChange;
import dev.raftd.simulation.world.Rule;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.Map;
import java.util.TreeMap;

/// Sends membership change requests to the current leader.
public final class MembershipFaults {
    private static final int NODES_MAX = 12;
    private static final int MEMBERS_MAX = 7;

    /// Provides the machines of new members.
    public interface Machines {
        /// Adds a machine with the next number, which is also its member's id.
        ///
        /// @param peerUrls the present members
        SimNode add(Map<Long, String> peerUrls);
    }

    private final World world;
    private final Machines machines;

    MembershipFaults(World world, Machines machines) {
        this.machines = machines;
        this.world = world;
    }

    void change(SeededRandom random) {
        SimProcess leader = world.leader();
        if (leader == null || leader.node().isPaused()) {
            return;
        }
        change(leader, random);
        if (random.percent(30)) {
            // sent while the first change is in progress, so it must be rejected or applied later
            change(leader, random);
        }
    }

    private void change(SimProcess leader, SeededRandom random) {
        ConfState conf = leader.turns().conf();
        int size = conf.voters().size() + conf.learners().size();
        int draw = random.below(100);
        if (!conf.learners().isEmpty() && draw < 40) {
            long id = random.pick(conf.learners());
            leader.requests().change(new MemberChange.Promote(id), false,
                    response -> check("promoted", response, id, MembershipRole.VOTER));
        } else if (size < MEMBERS_MAX && world.nodes.size() < NODES_MAX && draw < 75) {
            add(leader, random);
        } else if (size > 1) {
            remove(leader, random);
        }
        leader.wakeLoop();
    }

    /// A member's role after a change.
    private enum MembershipRole {
        NONE,
        MEMBER,
        VOTER
    }

    /// Only one change runs at a time, so each response must list the members as they were right after that change.
    private void check(String expected, Result<MembersResponse> response, long id, MembershipRole role) {
        boolean ok = response instanceof Result.Ok;
        world.coverage.hit("member " + (ok ? expected : "change rejected or unknown"));
        if (response instanceof Result.Ok<MembersResponse> members) {
            Member found = members.value().members().stream().filter(m -> m.id() == id).findFirst().orElse(null);
            boolean matches = switch (role) {
                case NONE -> found == null;
                case MEMBER -> found != null;
                case VOTER -> found != null && !found.learner();
            };
            world.check(matches, Rule.CONFIGURATION, "member %d should be %s, but the members are %s", id, expected,
                    members.value().members());
        }
    }

    private void add(SimProcess leader, SeededRandom random) {
        SimNode node = machines.add(urls(leader));
        long id = node.id();
        MemberChange request = randomAddOrReplace(leader, id, node.url(), random);
        leader.requests().change(request, false, response -> {
            check("added", response, id, MembershipRole.MEMBER);
            boolean mayHaveBeenAdded = !(response instanceof Result.Failed<MembersResponse> failed)
                    || failed.failure().outcome() == Outcome.UNKNOWN;
            if (mayHaveBeenAdded) {
                node.startAfter(random.exponential(world.parameters.electionNanos()));
            }
        });
        // start the member even if the response was lost
        node.startAfter(8 * world.parameters.electionNanos());
    }

    private static MemberChange randomAddOrReplace(SimProcess leader, long id, String url, SeededRandom random) {
        return random.percent(30)
                ? new MemberChange.Replace(random.pick(leader.turns().conf().voters()), id, url)
                : new MemberChange.Add(id, url, random.percent(50));
    }

    private static Map<Long, String> urls(SimProcess leader) {
        Map<Long, String> urls = new TreeMap<>();
        leader.turns().store().members().forEach((id, member) -> urls.put(id, member.peerUrl()));
        return urls;
    }

    private void remove(SimProcess leader, SeededRandom random) {
        ConfState conf = leader.turns().conf();
        long id = random.percent(30) && !conf.learners().isEmpty() ? random.pick(conf.learners()) : random.pick(conf.voters());
        world.coverage.hit(id == leader.id() ? "leader asked to remove itself" : "leader asked to remove another");
        leader.requests().change(new MemberChange.Remove(id), false, response -> check("removed", response, id, MembershipRole.NONE));
    }

    void transfer(SeededRandom random) {
        SimProcess leader = world.leader();
        if (leader != null && !leader.node().isPaused()) {
            long to = random.pick(leader.turns().conf().voters());
            leader.requests().transfer(to,
                    response -> world.coverage.hit("leadership transfer " + (response instanceof Result.Ok ? "done" : "failed")));
            leader.wakeLoop();
        }
    }
}
