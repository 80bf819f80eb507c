package dev.raftd.server.store.kv;

import java.util.ArrayList;
import java.util.List;

/// The last proposal from each recent incarnation of a member, oldest incarnation first.
///
/// The history tracks several incarnations because a slow leader may delay a proposal that was forwarded before a restart. That proposal
/// can then arrive among those of the next incarnation.
record ProposalHistory(List<ProposalOrigin> last) {
    /// Maximum number of incarnations per member. Duplicate proposals from evicted incarnations are not detected.
    static final int INCARNATIONS_MAX = 8;

    static final ProposalHistory NONE = new ProposalHistory(List.of());

    ProposalHistory {
        last = List.copyOf(last);
    }

    /// The last sequence number of this incarnation, 0 if it has no known proposal.
    long sequence(long incarnation) {
        for (ProposalOrigin origin : last) {
            if (origin.incarnation() == incarnation) {
                return origin.sequence();
            }
        }
        return 0;
    }

    ProposalHistory with(ProposalOrigin next) {
        if (last.size() == 1 && last.getFirst().incarnation() == next.incarnation()) {
            return new ProposalHistory(List.of(next));
        }
        List<ProposalOrigin> all = new ArrayList<>(last);
        int position = position(next.incarnation());
        if (position < all.size()) {
            all.set(position, next);
        } else {
            all.add(next);
        }
        return new ProposalHistory(all.size() > INCARNATIONS_MAX ? all.subList(1, all.size()) : all);
    }

    private int position(long incarnation) {
        int position = 0;
        while (position < last.size() && last.get(position).incarnation() != incarnation) {
            position++;
        }
        return position;
    }
}
