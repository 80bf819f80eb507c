package dev.raftd.simulation.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.simulation.scenarios.BackupSimulation;
import dev.raftd.simulation.scenarios.FollowSimulation;
import dev.raftd.simulation.scenarios.LifeCycleSimulation;
import dev.raftd.simulation.scenarios.RepairSimulation;
import dev.raftd.simulation.scenarios.SitesSimulation;
import dev.raftd.simulation.scenarios.SwitchSimulation;
import dev.raftd.simulation.world.SimulationResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// Tests the simulations of starts, self-repair, the backup, a copy, its switch and sites: they must find each deliberate bug, by the
/// invariant that the bug breaks. `-Dmutants.only=REGEX` selects some by name.
@Tag("full")
@Tag("soak-mutants")
class RepairMutantTest {
    private static final int SEEDS_MAX = 400;
    private static final Path TOP = Path.of(System.getProperty("top.dir"));

    /// @param seed the seed to try first; after a change of the program, others may be needed
    private record Expected(String invariant, long seed) {}

    private static final Map<String, Expected> EXPECTED = Map.of(
            "foundsWithoutAllAnswers", new Expected("ID_REUSED", 9),
            "ignoresDamagedMembersWhenFounding", new Expected("ID_REUSED", 28),
            "grantsAnIdTwice", new Expected("ID_REUSED", 9),
            "repairsWithoutHealthyQuorum", new Expected("HEALTHY_QUORUM", 242),
            "repairsSeveralAtOnce", new Expected("ONE_AT_A_TIME", 1),
            "waitsForADeadLearner", new Expected("RECOVERY", 16),
            "repairsInALoop", new Expected("LIMIT", 9),
            "admitsAStranger", new Expected("NO_STRANGER", 2),
            "admitsARemovedMember", new Expected("NO_STRANGER", 18),
            "deletesDamagedData", new Expected("SET_ASIDE", 4));

    private static final Map<String, Expected> EXPECTED_OF_BACKUP = Map.ofEntries(
            Map.entry("followsAnAncestorBeyondTheBranch", new Expected("EXACT_RESTORE", 2)),
            Map.entry("mergesWithTheFirstTime", new Expected("EXACT_RESTORE", 1)),
            Map.entry("reportsWhatWasWritten", new Expected("TRUE_STATUS", 2)),
            Map.entry("forgetsTheLagOfTheFormerLeader", new Expected("TRUE_STATUS", 1)),
            Map.entry("expiresBeyondTheBranch", new Expected("KEPT", 4)),
            Map.entry("foundsBesideAnUnreadableArchive", new Expected("NO_FOUNDING", 7)),
            Map.entry("forgetsTheAlarmAtAnElection", new Expected("ALARM", 2)),
            Map.entry("refusesItsArchiveAfterARestore", new Expected("BACKUP_RESUMES", 1)),
            Map.entry("prefersTheSurvivor", new Expected("ADVICE", 14)),
            Map.entry("trustsTheClusterId", new Expected("OWN_HISTORY", 2)),
            Map.entry("startsAnArchiveBelowTheMountPoint", new Expected("NOT_OK", 9)),
            Map.entry("callsAGapHealthy", new Expected("NOT_OK", 14)),
            Map.entry("writesBesideARunningCluster", new Expected("ONE_WRITER", 9)),
            Map.entry("takesASecondClusterForARollback", new Expected("ALARM", 40)),
            Map.entry("overlooksASibling", new Expected("ALARM", 11)),
            Map.entry("raisesTheLevelBeyondAMember", new Expected("FORMAT_LEVEL", 89)),
            Map.entry("writesAfterARollback", new Expected("REFUSES", 2)),
            Map.entry("readsAfterARollback", new Expected("REFUSES", 2)),
            Map.entry("servesBeforeItReadsTheArchive", new Expected("REFUSES", 5)),
            Map.entry("foundsBesideItsArchive", new Expected("NO_FOUNDING", 35)),
            Map.entry("takesAnOutageForARollback", new Expected("SERVES", 6)),
            Map.entry("reusesRevisionsAfterARollback", new Expected("NEW_REVISIONS", 2)),
            Map.entry("reusesRevisionsAfterARestore", new Expected("NEW_REVISIONS", 40)));

    private static final Map<String, Expected> EXPECTED_OF_COPY = Map.ofEntries(
            Map.entry("everyFounderImports", new Expected("ONE_IMPORT", 77)),
            Map.entry("endsARevisionAtAFragment", new Expected("SAME_KEYS", 1)),
            Map.entry("keepsOldParts", new Expected("NEEDLESS_STOP", 2)),
            Map.entry("expiresOnTheCopy", new Expected("SAME_KEYS", 1)),
            Map.entry("addsNoPlaceholder", new Expected("LEASE_OF_KEY", 1)),
            Map.entry("removesALeaseWithKeys", new Expected("LEASE_OF_KEY", 39)),
            Map.entry("readsWithoutWaiting", new Expected("FRESH_READ", 1)),
            Map.entry("trustsAnOldContact", new Expected("TRUE_LAG", 1)),
            Map.entry("stopsForOneForeignUrl", new Expected("NEEDLESS_STOP", 6)),
            Map.entry("stopsForOneDamagedMember", new Expected("NEEDLESS_STOP", 7)),
            Map.entry("ignoresTheOverlap", new Expected("SAME_KEYS", 76)),
            Map.entry("ignoresALowerRevision", new Expected("STOPS", 30)),
            Map.entry("waitsForASilentWatch", new Expected("CATCHES_UP", 10)),
            Map.entry("keepsAPlaceholder", new Expected("CATCHES_UP", 2)),
            Map.entry("copiesAheadOfTheUsers", new Expected("KNOWN_USERS", 1)),
            Map.entry("overlooksAnEnable", new Expected("KNOWN_USERS", 2)),
            Map.entry("takesARefusalForNoChange", new Expected("KNOWN_USERS", 28)),
            Map.entry("readsWithOldUsers", new Expected("KNOWN_USERS", 46)),
            Map.entry("promotesBesideTheSource", new Expected("ONE_WRITER", 2)),
            Map.entry("promotesWithoutAdvancing", new Expected("PROMOTION", 1)),
            Map.entry("looksCurrentAfterAStop", new Expected("OUTDATED", 1)));

    private static final Map<String, Expected> EXPECTED_OF_SWITCH = Map.ofEntries(
            Map.entry("takesOverWithoutAFence", new Expected("ONE_WRITER", 65)),
            Map.entry("ignoresAnotherFence", new Expected("ONE_WRITER", 45)),
            Map.entry("trustsOneMember", new Expected("COMPLETE", 18)),
            Map.entry("skipsTheLastLeases", new Expected("COMPLETE", 12)),
            Map.entry("skipsTheLastCompaction", new Expected("COMPLETE", 12)),
            Map.entry("clearsTheFenceBeforeTheAbort", new Expected("ONE_WRITER", 141)),
            Map.entry("clearsEveryOwnFence", new Expected("ONE_WRITER", 1)),
            Map.entry("overlooksALateFence", new Expected("UNDONE", 243)),
            Map.entry("waitsForTheOldLeader", new Expected("UNDONE", 38)),
            Map.entry("overlooksOtherClients", new Expected("REFUSES", 1)),
            Map.entry("repeatsAnUnknownWrite", new Expected("AT_MOST_ONCE", 44)),
            Map.entry("answersBeforeTheCopyHasIt", new Expected("NO_LOST_WRITE", 1)),
            Map.entry("compactsAheadOfTheCopy", new Expected("NEEDLESS_STOP", 4)),
            Map.entry("expiresInheritedLeases", new Expected("LEASE_KEPT", 3)),
            Map.entry("takesSilenceForAStop", new Expected("LEASE_KEPT", 45)),
            Map.entry("finishesWithoutNewTime", new Expected("LEASE_KEPT", 14)),
            Map.entry("trustsAListedFence", new Expected("FENCED_AGAIN", 19)),
            Map.entry("forwardsWithOldUsers", new Expected("NO_INTRUDER", 1)),
            Map.entry("ignoresNewUsers", new Expected("COMPLETE", 188)));

    private static final Map<String, Expected> EXPECTED_OF_STARTS = Map.ofEntries(
            Map.entry("foundsAgainOnAnEmptyVolume", new Expected("ID_REUSED", 56)),
            Map.entry("joinsAgainOnAnEmptyVolume", new Expected("ID_REUSED", 2)),
            Map.entry("importsInsteadOfJoining", new Expected("ONE_IMPORT", 2)),
            Map.entry("takesTheIdOfAnyVolume", new Expected("NOT_DISPLACED", 7)),
            Map.entry("forgetsAnInterruptedForce", new Expected("NO_BUG", 17)),
            Map.entry("keepsAnInterruptedImport", new Expected("NO_BUG", 26)),
            Map.entry("foundsAlthoughCalled", new Expected("ID_REUSED", 176)),
            Map.entry("importsAFencedSource", new Expected("ONE_IMPORT", 50)),
            Map.entry("foundsAlthoughAdded", new Expected("SECOND_CLUSTER", 4)),
            Map.entry("foundsBesideDataThatWasSetAside", new Expected("ID_REUSED", 24)),
            Map.entry("takesSilenceForAReplacement", new Expected("ID_REUSED", 88)),
            Map.entry("foundsWhileTheOldClusterRuns", new Expected("WAITS", 8)),
            Map.entry("acceptsAClone", new Expected("NOT_DISPLACED", 34)),
            Map.entry("answersOnlyAtStoredUrls", new Expected("RECOVERY", 3)),
            Map.entry("regroupsUnasked", new Expected("KNOWS_ITS_PLACE", 4)),
            Map.entry("staysOutOfServiceAfterTheReturn", new Expected("CONDITION_ENDS", 3)),
            Map.entry("reportsACloneAsItsOwnFault", new Expected("OWN_FAULT", 34)),
            Map.entry("overlooksALostDirectory", new Expected("OWN_DIRECTORY", 3)),
            Map.entry("forgetsASecondFoundingInSilence", new Expected("VERDICT_STAYS", 176)),
            Map.entry("forgetsASecondFoundingAtARestart", new Expected("VERDICT_STAYS", 176)),
            Map.entry("countsOnlyKeysAsWrites", new Expected("MAJORITY_SERVES", 104)),
            Map.entry("countsOnlyWritesSinceTheStart", new Expected("MAJORITY_SERVES", 8)));

    private static final Map<String, Expected> EXPECTED_OF_SITES = Map.of(
            "foundsInTheOrderOfIds", new Expected("FIRST_LEADER", 2),
            "handsOverToTheHighestId", new Expected("SUCCESSOR", 45),
            "ignoresPriorities", new Expected("RETURNS", 69),
            "staysFarAway", new Expected("RETURNS", 2),
            "transfersAmongEquals", new Expected("FEW_TRANSFERS", 1),
            "forgivesEveryFailure", new Expected("PROBATION", 69),
            "hidesADrain", new Expected("DRAINED", 27),
            "failsRequestsBeforeTheHandover", new Expected("NO_FAILED_CALL", 69),
            "queuesHeartbeatsBehindEntries", new Expected("KEEPS_TERM", 38),
            "countsAMemberThatCatchesUp", new Expected("CAN_STOP", 1850));

    /// Returns the violated invariant of a seed, or an empty string. Its interface uses only JDK types, which all class loaders share.
    public static final class RepairSeedRunner implements LongFunction<String> {
        @Override
        public String apply(long seed) {
            SimulationResult.Violation violation = RepairSimulation.run(seed).violation();
            return violation == null ? "" : violation.invariant();
        }
    }

    public static final class BackupSeedRunner implements LongFunction<String> {
        @Override
        public String apply(long seed) {
            SimulationResult.Violation violation = BackupSimulation.run(seed).violation();
            return violation == null ? "" : violation.invariant();
        }
    }

    public static final class CopySeedRunner implements LongFunction<String> {
        @Override
        public String apply(long seed) {
            SimulationResult.Violation violation = FollowSimulation.run(seed).violation();
            return violation == null ? "" : violation.invariant();
        }
    }

    public static final class SwitchSeedRunner implements LongFunction<String> {
        @Override
        public String apply(long seed) {
            SimulationResult.Violation violation = SwitchSimulation.run(seed).violation();
            return violation == null ? "" : violation.invariant();
        }
    }

    public static final class StartSeedRunner implements LongFunction<String> {
        @Override
        public String apply(long seed) {
            SimulationResult.Violation violation = LifeCycleSimulation.run(seed).violation();
            return violation == null ? "" : violation.invariant();
        }
    }

    public static final class SitesSeedRunner implements LongFunction<String> {
        @Override
        public String apply(long seed) {
            SimulationResult.Violation violation = SitesSimulation.run(seed).violation();
            return violation == null ? "" : violation.invariant();
        }
    }

    @TestFactory
    Stream<DynamicTest> everyMutantOfSitesIsFound() throws IOException {
        return tests("sites-mutants.txt", new SitesSeedRunner(), EXPECTED_OF_SITES);
    }

    @TestFactory
    Stream<DynamicTest> everyMutantOfAStartIsFound() throws IOException {
        return tests("life-cycle-mutants.txt", new StartSeedRunner(), EXPECTED_OF_STARTS);
    }

    @TestFactory
    Stream<DynamicTest> everyMutantOfTheSwitchIsFound() throws IOException {
        return tests("switch-mutants.txt", new SwitchSeedRunner(), EXPECTED_OF_SWITCH);
    }

    @TestFactory
    Stream<DynamicTest> everyMutantOfTheCopyIsFound() throws IOException {
        return tests("follow-mutants.txt", new CopySeedRunner(), EXPECTED_OF_COPY);
    }

    @TestFactory
    Stream<DynamicTest> everyMutantIsFound() throws IOException {
        return tests("repair-mutants.txt", new RepairSeedRunner(), EXPECTED);
    }

    @TestFactory
    Stream<DynamicTest> everyMutantOfTheBackupIsFound() throws IOException {
        return tests("backup-mutants.txt", new BackupSeedRunner(), EXPECTED_OF_BACKUP);
    }

    private static Stream<DynamicTest> tests(String file, LongFunction<String> runner, Map<String, Expected> expected) throws IOException {
        return Mutant.parse(Files.readAllLines(TOP.resolve("raftd/simulation/src/test/resources/sim/" + file))).stream()
                .filter(mutant -> mutant.name().matches(System.getProperty("mutants.only", ".*")))
                .map(mutant -> DynamicTest.dynamicTest(mutant.name(), () -> {
                    // between virtual threads, a switch to a fiber needs no system call
                    try (ExecutorService thread = Executors.newVirtualThreadPerTaskExecutor()) {
                        assertThat(thread.submit(() -> find(mutant, runner, expected.get(mutant.name()))).get())
                                .as("the seed that finds the bug, without it").isEmpty();
                    }
                }));
    }

    /// Returns what the seed that finds the bug violates without it.
    private static String find(Mutant mutant, LongFunction<String> runner, Expected expected)
            throws IOException, ReflectiveOperationException {
        @SuppressWarnings("unchecked")
        LongFunction<String> simulation = (LongFunction<String>) new MutantClasses(
                MutantClasses.compile(mutant.sourcesWithoutAssertions(TOP)))
                .loadClass(runner.getClass().getName()).getConstructor().newInstance();
        long seed = LongStream.range(expected.seed, expected.seed + SEEDS_MAX).filter(s -> simulation.apply(s).equals(expected.invariant))
                .findFirst().orElseThrow(() -> new AssertionError("no seed finds " + mutant.name() + ": " + mutant.why()));
        if (seed != expected.seed) {
            System.out.println(mutant.name() + " is found sooner with the seed " + seed);
        }
        return runner.apply(seed);
    }
}
