package dev.raftd.ctl.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.ctl.chart.ReleaseRestore.Verdict;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReleaseRestoreTest {
    private static final ReleaseRestore RESTORE = new ReleaseRestore("monday", "a", 0, 3);

    @ParameterizedTest
    @CsvSource(textBlock = """
            # id, recorded source, StatefulSet, claims
            x,   , true,  true,  RESTORE
            x,   , false, true,  RESTORE
            x,  a, true,  true,  ALREADY_DONE
            x,  a, true,  false, ALREADY_DONE
            x,  a, false, true,  ALREADY_DONE
            x,  a, false, false, RESTORE
            x,  b, true,  true,  ID_IS_TAKEN
            '',  , false, false, RESTORE
            '',  , true,  true,  NEEDS_ID
            '', a, true,  true,  ALREADY_DONE
            '', b, false, true,  NEEDS_ID
            """)
    void eachIdRunsOnceWhileAnythingOfTheReleaseExists(String id, String recorded, boolean hasSet, boolean hasClaims, Verdict expected) {
        assertThat(new ReleaseRestore(id, "a", 0, 3).decide(recorded, false, hasSet, hasClaims)).isEqualTo(expected);
    }

    @Test
    void aRequestThatARollbackBroughtBackNeverRuns() {
        assertThat(RESTORE.decide(null, true, true, true)).isEqualTo(Verdict.STALE);
        assertThat(RESTORE.decide("a", true, true, true)).isEqualTo(Verdict.ALREADY_DONE);
    }

    @Test
    void afterAFailureAtAnyStepARepeatRestoresExactlyOnce() throws Exception {
        SimulatedRelease undisturbed = new SimulatedRelease();
        assertThat(RESTORE.run(undisturbed)).isTrue();
        for (int step = 1; step <= undisturbed.steps; step++) {
            for (boolean rollsBack : new boolean[]{false, true}) {
                SimulatedRelease release = new SimulatedRelease();
                release.failingStep = step;
                assertThatThrownBy(() -> RESTORE.run(release)).isInstanceOf(HookException.class);
                if (rollsBack) {
                    release.start();
                }
                RESTORE.run(release);
                release.start();
                assertThat(RESTORE.run(release)).isFalse();
                assertThat(release.isRunning).isTrue();
                assertThat(release.volumes.values()).as("failure at step %d", step).containsOnly("restore 1");
            }
        }
    }

    @Test
    void restoresOntoAVolumeThatExistsInsteadOfBindingANewOne() throws Exception {
        SimulatedRelease release = new SimulatedRelease();
        release.volumes.remove(0);
        assertThat(RESTORE.run(release)).isTrue();
        assertThat(release.volumes).isEqualTo(Map.of(1, "restore 1", 2, "", 4, ""));
    }

    @Test
    void aBadBackupLeavesTheClusterRunning() {
        SimulatedRelease release = new SimulatedRelease() {
            @Override
            public void rehearse() throws HookException {
                throw new HookException("damaged", "");
            }
        };
        assertThatThrownBy(() -> RESTORE.run(release)).hasMessage("damaged");
        assertThat(release.isRunning).isTrue();
    }

    @Test
    void endsIfTheMembersAreStartedMeanwhile() {
        SimulatedRelease release = new SimulatedRelease() {
            @Override
            public void run(Step step, Set<Integer> claims) throws HookException {
                super.run(step, claims);
                start();
            }
        };
        assertThatThrownBy(() -> RESTORE.run(release)).hasMessageContaining("created again");
        assertThat(release.volumes.values()).containsOnly("old");
    }

    @Test
    void theRecordOfADeletedReleaseDoesNotHideAFailedRestore() throws Exception {
        SimulatedRelease release = new SimulatedRelease() {
            @Override
            public void createClaim(int claim) throws HookException {
                super.createClaim(claim);
                throw new HookException("the response was lost", "");
            }
        };
        release.recorded = "a";
        release.isRunning = false;
        release.volumes.clear();
        assertThatThrownBy(() -> RESTORE.run(release)).isInstanceOf(HookException.class);
        assertThat(RESTORE.run(release)).isTrue();
    }

    /// Checks at each step that the volumes hold at most one cluster.
    private static class SimulatedRelease implements RestoreSite {
        /// The cluster on each claim; empty for none. Claim 4 is that of a removed member.
        final Map<Integer, String> volumes = new TreeMap<>(Map.of(0, "old", 1, "old", 2, "old", 4, "old"));
        boolean isRunning = true;
        @Nullable
        String recorded;
        int steps;
        int failingStep;
        private boolean isStaged;
        private int activations;

        private void step() throws HookException {
            assertThat(volumes.values().stream().filter(cluster -> !cluster.isEmpty()).distinct()).hasSizeLessThan(2);
            if (++steps == failingStep) {
                throw new HookException("injected", "");
            }
        }

        /// Empty members join the cluster that they find.
        void start() {
            isRunning = true;
            String found = volumes.values().stream().max(String::compareTo).orElse("");
            volumes.replaceAll((_, cluster) -> cluster.isEmpty() ? found : cluster);
        }

        @Override
        public @Nullable String recordedSource() throws HookException {
            step();
            return recorded;
        }

        @Override
        public void record(@Nullable String source) throws HookException {
            step();
            recorded = source;
        }

        @Override
        public boolean isDeployed() throws HookException {
            step();
            return false;
        }

        @Override
        public boolean hasStatefulSet() throws HookException {
            step();
            return isRunning;
        }

        @Override
        public Set<Integer> boundClaims() throws HookException {
            return claims();
        }

        @Override
        public Set<Integer> claims() throws HookException {
            step();
            return Set.copyOf(volumes.keySet());
        }

        @Override
        public void createClaim(int claim) throws HookException {
            step();
            assertThat(volumes.put(claim, "")).isNull();
        }

        @Override
        public void rehearse() throws HookException {
            step();
        }

        @Override
        public void stopMembers() throws HookException {
            step();
            isRunning = false;
        }

        @Override
        public boolean check(Set<Integer> claims) throws HookException {
            step();
            return activations > 0;
        }

        @Override
        public void run(Step step, Set<Integer> claims) throws HookException {
            for (int claim : claims) {
                step();
                isStaged |= step == Step.STAGE;
                assertThat(isRunning).isFalse();
                assertThat(isStaged).as("old data moves only once its replacement exists").isTrue();
                if (step != Step.STAGE) {
                    volumes.put(claim, step == Step.ACTIVATE ? "restore " + ++activations : "");
                }
            }
        }

        @Override
        public void forgetMembers() throws HookException {
            step();
        }
    }
}
