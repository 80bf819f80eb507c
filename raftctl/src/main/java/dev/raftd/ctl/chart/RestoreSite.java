package dev.raftd.ctl.chart;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The release that a restore acts on. A claim is known by the ordinal of its pod. A method throws if it cannot find out its result.
interface RestoreSite {
    /// The steps of `raftd chart-volume` that change a volume.
    enum Step {
        STAGE,
        SET_ASIDE,
        ACTIVATE
    }

    /// The source of the completed restore with the requested id; null if there is none.
    @Nullable
    String recordedSource() throws HookException;

    /// @param source null to delete the record
    void record(@Nullable String source) throws HookException;

    /// Whether the deployed values already contain the requested id.
    boolean isDeployed() throws HookException;

    boolean hasStatefulSet() throws HookException;

    Set<Integer> claims() throws HookException;

    /// The claims that have a volume, or will get one with data.
    Set<Integer> boundClaims() throws HookException;

    void createClaim(int claim) throws HookException;

    /// Restores the backup into a temporary directory.
    void rehearse() throws HookException;

    /// Deletes the StatefulSet, and waits until its pods are gone.
    void stopMembers() throws HookException;

    /// Throws unless the data of all claims can be set aside. Returns whether one of them shows that this restore is complete.
    boolean check(Set<Integer> claims) throws HookException;

    void run(Step step, Set<Integer> claims) throws HookException;

    /// Deletes the release's list of members, so that the next hook does not try to shrink the old cluster.
    void forgetMembers() throws HookException;
}
