package dev.raftd.simulation.rules;

import dev.raftd.raftpb.ConfState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/// Computes quorums of simple and joint configurations.
public final class Quorums {
    private Quorums() {}

    public static boolean isQuorum(ConfState conf, LongPredicate inSet) {
        return isMajority(conf.voters(), inSet) && (conf.votersOutgoing().isEmpty() || isMajority(conf.votersOutgoing(), inSet));
    }

    private static boolean isMajority(List<Long> voters, LongPredicate inSet) {
        int count = 0;
        for (long id : voters) {
            count += inSet.test(id) ? 1 : 0;
        }
        return 2 * count > voters.size();
    }

    /// Whether every quorum of one configuration overlaps every quorum of the other.
    static boolean overlap(ConfState a, ConfState b) {
        List<Long> all = new ArrayList<>(a.voters());
        List.of(a.votersOutgoing(), b.voters(), b.votersOutgoing()).forEach(ids -> ids.forEach(id -> {
            if (!all.contains(id)) {
                all.add(id);
            }
        }));
        for (int set = 0; set < 1 << all.size(); set++) {
            int members = set;
            boolean disjoint = isQuorum(a, id -> (members >> all.indexOf(id) & 1) == 1)
                    && isQuorum(b, id -> (members >> all.indexOf(id) & 1) == 0);
            if (disjoint) {
                return false;
            }
        }
        return true;
    }
}
