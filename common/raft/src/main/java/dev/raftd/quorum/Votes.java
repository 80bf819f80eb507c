package dev.raftd.quorum;

/// The response of each voter.
@FunctionalInterface
public interface Votes {
    Vote vote(long id);
}
