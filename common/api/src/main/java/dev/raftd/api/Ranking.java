package dev.raftd.api;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/// The order in which members should lead: by availability, then by priority, then by the round trip to a majority, then by id.
/// Campaigns, transfers and `raftctl why` all use it. Immutable.
///
/// Members must arrive at the same order although round trips vary, so similar round trips count as equal.
public final class Ranking {
    /// Orders all members by their ids.
    public static final Ranking BY_ID = of(List.of());

    private static final long SIMILAR_MILLIS = 5;
    /// More than [#SIMILAR_MILLIS], so that a busy machine is not mistaken for a distant one.
    private static final long GAIN_MILLIS_MIN = 10;
    /// On long paths, differences of up to this fraction are insignificant, too.
    private static final int SIMILAR_DIVISOR = 4;

    /// Groups of members that are equally suited, the best first.
    private final List<List<Long>> tiers;

    private Ranking(List<List<Long>> tiers) {
        this.tiers = tiers;
    }

    public static Ranking of(Collection<Placement> members) {
        // as an unsigned number, an unknown round trip is the longest
        Comparator<Placement> bestFirst = Comparator.comparing(Placement::availability)
                .thenComparing(Placement::leaderPriority, Comparator.reverseOrder())
                .thenComparing(Placement::majorityMillis, Long::compareUnsigned);
        List<List<Long>> tiers = new ArrayList<>();
        Placement firstOfTier = null;
        for (Placement member : members.stream().sorted(bestFirst).toList()) {
            if (firstOfTier == null || !isSimilar(firstOfTier, member)) {
                firstOfTier = member;
                tiers.add(new ArrayList<>());
            }
            tiers.getLast().add(member.id());
        }
        return new Ranking(tiers);
    }

    private static boolean isSimilar(Placement better, Placement worse) {
        boolean isEquallyKnown = (better.majorityMillis() < 0) == (worse.majorityMillis() < 0);
        return better.availability() == worse.availability() && better.leaderPriority() == worse.leaderPriority() && isEquallyKnown
                && !isNearer(better, worse, SIMILAR_MILLIS);
    }

    /// Whether a member is so much nearer to a majority than the leader that a transfer pays.
    public static boolean isMuchNearer(Placement member, Placement leader) {
        return isNearer(member, leader, GAIN_MILLIS_MIN);
    }

    private static boolean isNearer(Placement a, Placement b, long millisMin) {
        return a.majorityMillis() >= 0
                && b.majorityMillis() - a.majorityMillis() >= Math.max(millisMin, a.majorityMillis() / SIMILAR_DIVISOR);
    }

    /// Negative if `a` should lead before `b`. Members without a placement come last.
    public int compare(long a, long b) {
        int byTier = Integer.compare(tier(a), tier(b));
        return byTier != 0 ? byTier : Long.compareUnsigned(a, b);
    }

    /// Whether `a` comes before `b` for a better reason than its id.
    public boolean outranks(long a, long b) {
        return tier(a) < tier(b);
    }

    private int tier(long id) {
        int tier = 0;
        while (tier < tiers.size() && !tiers.get(tier).contains(id)) {
            tier++;
        }
        return tier;
    }
}
