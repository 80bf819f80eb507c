package dev.raftd.it.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.it.campaign.Fault.ActiveFault;
import dev.raftd.it.campaign.OperatorFaults.OperatorFault;
import dev.raftd.it.campaign.OperatorFaults.Scene;
import dev.raftd.it.campaign.OperatorFaults.Victim;
import dev.raftd.why.CauseCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A cluster with a network of its own, in which faults are injected, diagnosed and repaired one after the other. Only one thread may use it
/// at a time.
final class DiagnosisSite implements AutoCloseable {
    /// How long after the fault the first diagnosis is made.
    private static final long DIAGNOSIS_DELAY_NANOS = TimeUnit.SECONDS.toNanos(6);
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(45);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    /// How many consecutive diagnoses must report nothing after faults that the cluster tolerates without a problem.
    private static final int CONSECUTIVE_HEALTHY = 10;

    /// For up to ten minutes, `raftctl why` also reports the failures that earlier faults caused in the same cluster.
    static final Set<CauseCode> OF_EARLIER_FAULTS = Set.of(CauseCode.LEADER_UNSTABLE, CauseCode.LINK_UNSTABLE,
            CauseCode.CRASH_LOOP, CauseCode.COMPACTED_EARLY);

    /// The first diagnosis of a fault.
    ///
    /// @param printedFirst the cause that was printed first; differs from `cause` if the test ignored it
    record FirstDiagnosis(String fault, String cause, String printedFirst, boolean isRight) {
        @Override
        public String toString() {
            return "'" + fault + "' was diagnosed as " + cause;
        }
    }

    /// The cluster and its resources.
    private record Installation(Workspace workspace, Namespaces network, Environment environment, CampaignCluster cluster) {}

    private final Path library;
    private final Path logs;
    private final Predicate<CauseCode> isIgnored;
    private final String javaOptions;
    private final List<Workspace> workspaces = new ArrayList<>();
    private final List<FirstDiagnosis> firstDiagnoses = new ArrayList<>();
    private @Nullable Installation current;

    /// @param library     the preloaded library that injects faults
    /// @param logs        directory for the members' output
    /// @param isIgnored   whether a reported cause does not count, unless the fault expects it
    /// @param javaOptions additional JVM options for the members
    DiagnosisSite(Path library, Path logs, Predicate<CauseCode> isIgnored, String javaOptions) throws IOException {
        this.javaOptions = javaOptions;
        this.library = library;
        this.logs = Files.createDirectories(logs);
        this.isIgnored = isIgnored;
    }

    private Installation installation() throws IOException {
        if (current == null) {
            Workspace workspace = new Workspace();
            workspaces.add(workspace);
            Namespaces network = new Namespaces(workspace);
            Environment environment = new Environment(workspace, network, PlainVolume::new, library, false, logs, javaOptions);
            current = new Installation(workspace, network, environment,
                    new CampaignCluster(environment, 3, List.of("--segment-size", "256KiB")));
        }
        return current;
    }

    Environment environment() throws IOException {
        return installation().environment;
    }

    /// Waits until the cluster serves requests and `raftctl why` reports no problem.
    CampaignCluster awaitHealthyCluster(String purpose) throws IOException {
        CampaignCluster cluster = installation().cluster;
        cluster.awaitServing(purpose.replaceAll("[^a-z0-9]", "-"));
        awaitHealthy(cluster);
        return cluster;
    }

    /// Injects a fault, checks the diagnosis, repairs the cluster as advised, and waits until the diagnosis reports no problem.
    void test(OperatorFault fault) throws IOException, InterruptedException {
        boolean isReusable = false;
        try {
            CampaignCluster cluster = awaitHealthyCluster(fault.name());
            Host leader = cluster.awaitLeader();
            List<Host> followers = cluster.hosts().stream().filter(h -> h != leader).toList();
            Host victim = fault.victim() == Victim.FOLLOWER ? followers.getFirst() : leader;
            Installation site = installation();
            test(fault, new Scene(cluster, site.network, site.workspace, victim, followers.getLast(), urls(cluster.hosts())));
            isReusable = fault.advice().stream().noneMatch(AdvisedStep::changesMembers);
        } finally {
            if (!isReusable) {
                uninstall();
            }
        }
    }

    private void test(OperatorFault fault, Scene scene) throws IOException, InterruptedException {
        ActiveFault activeFault = fault.injector().inject(scene);
        boolean isActive = true;
        try {
            JsonNode diagnosis;
            try (WriteLoad _ = WriteLoad.moderate(scene.cluster().hosts())) {
                diagnosis = awaitExpected(fault, scene);
            }
            JsonNode cause = first(diagnosis, fault.expected());
            List<AdvisedStep> steps = fault.adviceFor(code(cause));
            for (AdvisedStep step : steps) {
                step.requireAdvised(fault.name(), advice(diagnosis, fault.expected()));
                step.run(scene, cause.get("member").asLong());
                isActive &= !step.changesMembers();
            }
            // the other steps take effect only when the fault ends
            if (!steps.isEmpty() && steps.stream().allMatch(AdvisedStep::hasAction)) {
                awaitHealthy(scene.cluster());
            }
        } finally {
            if (isActive) {
                activeFault.end();
            }
        }
        awaitHealthy(scene.cluster());
        for (Host host : scene.cluster().hosts()) {
            assertThat(host.member.output().lines().filter(line -> line.contains("raftd: bug")))
                    .as("%s: the output of member %d", fault.name(), host.id).isEmpty();
        }
    }

    /// Records whether the first diagnosis is right. If it is not, waits until a later one is.
    private JsonNode awaitExpected(OperatorFault fault, Scene scene) throws IOException {
        long member = fault.victim() == Victim.CLUSTER ? 0 : scene.victim().id;
        boolean isTolerated = fault.expected().contains(CauseCode.NOTHING_WAITS);
        int needed = isTolerated ? CONSECUTIVE_HEALTHY : 1;
        List<String> reported = new ArrayList<>();
        LockSupport.parkNanos(DIAGNOSIS_DELAY_NANOS);
        long endNanos = System.nanoTime() + TIMEOUT_NANOS;
        int consecutive = 0;
        JsonNode diagnosis;
        do {
            diagnosis = Raftctl.why(scene.endpoints());
            checkAdvice(fault, scene, diagnosis);
            JsonNode first = first(diagnosis, fault.expected());
            String cause = name(first);
            boolean isRight = (fault.expected().contains(code(first)) || isTolerated && isHealthy(diagnosis))
                    && (member == 0 || first.get("member").asLong() == member);
            if (reported.isEmpty()) {
                firstDiagnoses.add(new FirstDiagnosis(fault.name(), cause, name(diagnosis.get("causes").get(0)), isRight));
                if (!isRight) {
                    System.out.println("wrong first diagnosis of '" + fault.name() + "': " + diagnosis.get("causes"));
                }
            }
            if (reported.isEmpty() || !reported.getLast().equals(cause)) {
                reported.add(cause);
            }
            consecutive = isRight ? consecutive + 1 : 0;
            if (consecutive < needed) {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        } while (consecutive < needed && System.nanoTime() < endNanos);
        System.out.println("diagnosis of '" + fault.name() + "' on " + member + ": " + reported + "; " + diagnosis.get("headline"));
        assertThat(consecutive).as("%s: expected %s of member %d, but the first causes were %s; last diagnosis: %s", fault.name(),
                fault.expected(), member, reported, diagnosis).isEqualTo(needed);
        return diagnosis;
    }

    /// Checks the next step of every cause. Even a wrong diagnosis must not advise a harmful step.
    private static void checkAdvice(OperatorFault fault, Scene scene, JsonNode diagnosis) throws IOException {
        Set<CauseCode> trueCauses = new HashSet<>(fault.expected());
        if (fault.advice().contains(AdvisedStep.REPLACE)) {
            trueCauses.add(CauseCode.LOST_DATA); // damaged data is lost, too
        }
        AdviceCheck check = new AdviceCheck(trueCauses, fault.victim() == Victim.CLUSTER ? 0 : scene.victim().id,
                scene.cluster().hosts().stream().map(host -> host.id).collect(Collectors.toSet()));
        for (JsonNode cause : diagnosis.get("causes")) {
            assertThat(check.violations(code(cause), cause.get("member").asLong(), cause.get("next").asText()))
                    .as("%s: the advice of %s", fault.name(), cause).isEmpty();
        }
        Set<Long> needless = needlessStarts(scene, diagnosis);
        if (!needless.isEmpty()) {
            // the member may have started after the diagnosis
            needless.retainAll(needlessStarts(scene, Raftctl.why(scene.endpoints())));
        }
        assertThat(needless).as("%s: running members that %s advises to start", fault.name(), diagnosis.get("causes")).isEmpty();
    }

    /// The running members that the diagnosis advises to start. Contains 0 if such advice names no member.
    private static Set<Long> needlessStarts(Scene scene, JsonNode diagnosis) throws IOException {
        Set<Long> members = new HashSet<>();
        for (JsonNode cause : diagnosis.get("causes")) {
            long member = cause.get("member").asLong();
            if (AdviceCheck.advisesStart(cause.get("next").asText()) && (member == 0 || scene.network().hasRunningMember(member))) {
                members.add(member);
            }
        }
        return members;
    }

    private void awaitHealthy(CampaignCluster cluster) {
        awaitHealthy(cluster, cluster.hosts());
    }

    /// Waits until `raftctl why` reports no problem of these members.
    void awaitHealthy(CampaignCluster cluster, List<Host> hosts) {
        Set<String> reported = new HashSet<>();
        cluster.await("a diagnosis without problems", () -> {
            JsonNode diagnosis;
            try {
                diagnosis = Raftctl.why(urls(hosts));
            } catch (IOException e) {
                return false; // no member responds yet
            }
            boolean isHealthy = isHealthy(diagnosis);
            JsonNode first = first(diagnosis, Set.of());
            if (!isHealthy) {
                if (reported.add(name(first))) {
                    System.out.println("waiting: " + first);
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            return isHealthy;
        });
    }

    /// The first cause that is expected, or that is not ignored.
    private JsonNode first(JsonNode diagnosis, Set<CauseCode> expected) {
        for (JsonNode cause : diagnosis.get("causes")) {
            if (expected.contains(code(cause)) || !isIgnored.test(code(cause))) {
                return cause;
            }
        }
        return diagnosis.get("causes").get(0);
    }

    /// The next steps of the causes that concern the current fault.
    private static List<String> advice(JsonNode diagnosis, Set<CauseCode> expected) {
        return diagnosis.get("causes").valueStream()
                .filter(cause -> expected.contains(code(cause)) || !OF_EARLIER_FAULTS.contains(code(cause)))
                .map(cause -> cause.get("next").asText()).toList();
    }

    private boolean isHealthy(JsonNode diagnosis) {
        return diagnosis.get("healthy").asBoolean() || isIgnored.test(code(first(diagnosis, Set.of())));
    }

    static String name(JsonNode cause) {
        return cause.get("code").asText() + " " + cause.get("member").asLong();
    }

    static CauseCode code(JsonNode cause) {
        return CauseCode.of(cause.get("code").asText()).orElseThrow();
    }

    static List<String> urls(List<Host> hosts) {
        return new ArrayList<>(hosts.stream().map(h -> h.location.clientUrl()).toList());
    }

    List<FirstDiagnosis> firstDiagnoses() {
        return firstDiagnoses;
    }

    /// Stops the cluster. The next use starts a new one.
    private void uninstall() throws IOException {
        Installation old = current;
        current = null;
        if (old != null) {
            old.cluster.close();
            old.network.close();
        }
    }

    @Override
    public void close() throws IOException {
        uninstall();
    }

    /// Removes what the clusters left behind. All sites must be closed before, because this stops every member that this process started.
    void clean() {
        workspaces.forEach(Workspace::close);
    }
}
