package dev.raftd.ctl.chart;

import dev.raftd.ctl.chart.RestoreSite.Step;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Decides whether a restore runs, and orders its steps. After a failure at any step, it can run again.
///
/// @param id     the chart's `restore.id`; empty for a restore that must not replace data
/// @param source the backup and the moment in it
/// @param preferredSeed the claim that should receive the restored data
record ReleaseRestore(String id, String source, int preferredSeed, int replicas) {
    private static final String CLEAR = "clear restore.id, restore.from and restore.claim";

    enum Verdict {
        RESTORE,
        ALREADY_DONE,
        NEEDS_ID,
        ID_IS_TAKEN,
        /// The request is a leftover in the values, so the operator may not know of it.
        STALE
    }

    /// @param recorded the source of the completed restore with this id, null for none
    Verdict decide(@Nullable String recorded, boolean isDeployed, boolean hasStatefulSet, boolean hasClaims) {
        // The record outlives a release. It no longer applies once the release is uninstalled and all its claims are deleted.
        if (!hasStatefulSet && !hasClaims) {
            return Verdict.RESTORE;
        }
        if (recorded == null && isDeployed) {
            return Verdict.STALE;
        }
        if (recorded == null) {
            return id.isEmpty() && hasStatefulSet ? Verdict.NEEDS_ID : Verdict.RESTORE;
        }
        if (recorded.equals(source)) {
            return Verdict.ALREADY_DONE;
        }
        return id.isEmpty() ? Verdict.NEEDS_ID : Verdict.ID_IS_TAKEN;
    }

    /// Returns false if this restore was completed earlier.
    boolean run(RestoreSite site) throws HookException {
        String recorded = site.recordedSource();
        boolean hasStatefulSet = site.hasStatefulSet();
        return switch (decide(recorded, site.isDeployed(), hasStatefulSet, !site.claims().isEmpty())) {
            case ALREADY_DONE -> false;
            case NEEDS_ID -> throw new HookException("restoring " + source + " would replace the data of this release",
                    "nothing was changed; to confirm, set restore.id to a name for this restore, or else " + CLEAR);
            case ID_IS_TAKEN -> throw new HookException("the restore '" + id + "' has already run, from " + recorded,
                    "nothing was changed; to restore " + source + ", set another restore.id, or else " + CLEAR);
            case STALE -> throw new HookException("the release has run with restore.id '" + id + "', but no such restore is recorded, "
                    + "as after a rollback to a failed revision or an upgrade without hooks",
                    "nothing was changed; to restore " + source + " now, set another restore.id, or else " + CLEAR);
            case RESTORE -> {
                site.record(null);
                if (hasStatefulSet) {
                    site.rehearse();
                }
                site.stopMembers();
                boolean isReplaced = replaceData(site);
                // a restored cluster that has run since has these members
                if (isReplaced || !hasStatefulSet) {
                    site.forgetMembers();
                }
                site.record(source);
                yield isReplaced;
            }
        };
    }

    private boolean replaceData(RestoreSite site) throws HookException {
        // this includes the claims of removed members, which return when the release grows
        Set<Integer> claims = new TreeSet<>(site.boundClaims());
        // While the members are stopped, nothing keeps a new volume off the node of another one. So its member's pod should bind it.
        int seed = claims.contains(preferredSeed)
                ? preferredSeed
                : claims.stream().filter(claim -> claim < replicas).findFirst().orElse(preferredSeed);
        if (claims.add(seed) && !site.claims().contains(seed)) {
            site.createClaim(seed);
        }
        if (site.check(claims)) {
            return false;
        }
        claims.remove(seed);
        runWhileStopped(site, Step.STAGE, Set.of(seed));
        runWhileStopped(site, Step.SET_ASIDE, claims);
        runWhileStopped(site, Step.ACTIVATE, Set.of(seed));
        return true;
    }

    private static void runWhileStopped(RestoreSite site, Step step, Set<Integer> claims) throws HookException {
        if (site.hasStatefulSet()) {
            throw new HookException("the StatefulSet was created again during the restore",
                    "pause the program that created it, and repeat the restore");
        }
        site.run(step, claims);
    }
}
