package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the commands of docs/kubernetes.md with the real Helm, API server and controllers. [ProcessKubelet] runs the pods.
@Tag("full")
@Tag("soak-chart")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ChartIT {
    private static final Path CHART = KubernetesTools.TOP.resolve("raftd/deploy/chart/raftd");
    private static final String NAMESPACE = "db";
    private static final String EVERYTHING = "--set tls.certManager.enabled=true,tls.certManager.clients={app},backup.to=s3://bucket/a"
            + ",backup.retention=24h,s3.endpoint=https://s3.example,s3.region=eu,s3.credentialsSecret=keys,s3.caSecret=ca"
            + ",monitoring.serviceMonitor=true,monitoring.prometheusRule=true,monitoring.dashboard=true,monitoring.labels.release=prometheus"
            + ",antiAffinity=required,auth.rootPasswordSecret=root,nodeSelector.disk=ssd,podLabels.team=a,replicas=5"
            + ",serviceAccount.create=true,serviceAccount.annotations.role=a";

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final String ports = " --set ports.client=" + TestPorts.reserve() + ",ports.peer=" + TestPorts.reserve() + ",ports.metrics="
            + TestPorts.reserve();
    /// The cluster that the helpers use.
    private String statefulSet = "raftd";
    private Path dir;
    private ApiServer api;
    private ProcessKubelet kubelet;

    @BeforeAll
    void startControlPlane(@TempDir Path temporary) throws Exception {
        KubernetesTools.assumeInstalled("helm", "kubectl", ApiServer.PROGRAM, "kube-controller-manager");
        dir = temporary;
        api = closeLater(new ApiServer(dir, closeLater(new RealCluster(dir, 1))));
        api.awaitReady();
        Path config = Files.writeString(dir.resolve("kubeconfig"), api.kubeconfig());
        closeLater(new BackgroundProcess(List.of("kube-controller-manager", "--kubeconfig=" + config, "--secure-port=0",
                "--leader-elect=false", "--controllers=statefulset,job,disruption,serviceaccount")));
        kubelet = closeLater(new ProcessKubelet(api, NAMESPACE, dir.resolve("node")));
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        started.push(resource);
        return resource;
    }

    @AfterAll
    void stopAll() throws Exception {
        for (AutoCloseable resource : started) {
            resource.close();
        }
    }

    @Test
    void passesHelmLint() throws Exception {
        assertThat(shell("helm lint --strict $CHART; helm lint --strict $CHART " + EVERYTHING)).doesNotContain("WARNING");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas=0                                | replicas
            replicaCount=5                            | replicaCount
            tls.secret=a                              | set tls.rootSecret
            tls.secret=a,tls.certManager.enabled=true | remove tls.secret
            backup.to=/var/backup                     | set backup.claim
            backup.to=/backup/../a,backup.claim=a     | set it to a path there
            restore.from=s3://a/b                     | replicas=1
            serviceAccount.annotations.role=a         | serviceAccount.create=true
            """)
    void rejectsValuesThatCannotWork(String values, String advice) throws Exception {
        Dist.Result result = tryShell("helm template $CHART --set " + values);
        assertThat(result.status()).isNotZero();
        assertThat(result.err()).contains(advice);
    }

    @Test
    void membersUseTheRoleOfAServiceAccountInsteadOfKeys() throws Exception {
        String render = "helm template raftd $CHART --set backup.to=s3://bucket/a,";
        assertThat(shell(render + "serviceAccount.create=true,serviceAccount.annotations.role=a"))
                .contains("kind: ServiceAccount", "role: a", "serviceAccountName: \"raftd\"").doesNotContain("AWS_ACCESS_KEY_ID");
        assertThat(shell(render + "serviceAccount.name=own")).contains("serviceAccountName: \"own\"")
                .doesNotContain("kind: ServiceAccount");
        assertThat(shell(render + "serviceAccount=null")).doesNotContain("serviceAccountName", "kind: ServiceAccount");
    }

    /// The definitions of the operators' kinds have no schema here, so only the built-in kinds are validated.
    @Test
    void apiServerAcceptsAllOptionalObjects() throws Exception {
        for (String type : List.of("Issuer.cert-manager.io", "Certificate.cert-manager.io", "ServiceMonitor.monitoring.coreos.com",
                "PrometheusRule.monitoring.coreos.com")) {
            String[] parts = type.split("\\.", 2);
            shell("""
                    kind=%s group=%s
                    kubectl apply -f - <<END
                    apiVersion: apiextensions.k8s.io/v1
                    kind: CustomResourceDefinition
                    metadata: {name: ${kind,,}s.$group}
                    spec:
                      group: $group
                      scope: Namespaced
                      names: {kind: $kind, plural: ${kind,,}s}
                      versions:
                        - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {x-kubernetes-preserve-unknown-fields: true, type: object}}}
                    END
                    """
                    .formatted(parts[0], parts[1]));
        }
        RealCluster.await("the new kinds", () -> tryShell("kubectl get issuers,certificates,servicemonitors,prometheusrules").status() == 0,
                api::log);
        shell("kubectl create namespace all; kubectl label namespace all pod-security.kubernetes.io/warn=restricted\n"
                + "helm template 1.a $CHART -n all " + EVERYTHING + " | kubectl apply --validate=strict --warnings-as-errors -f -");
        assertThat(api.get("/apis/cert-manager.io/v1/namespaces/all/certificates").findValuesAsText("secretName"))
                .contains("raftd-1-a-client-app").containsAll(
                        api.get("/apis/apps/v1/namespaces/all/statefulsets/raftd-1-a").findValuesAsText("secretName").stream()
                                .filter(secret -> !secret.equals("ca")).toList());
        assertThat(api.get("/apis/monitoring.coreos.com/v1/namespaces/all/prometheusrules/raftd-1-a").findValuesAsText("alert"))
                .contains("RaftdNoLeader");
        assertThat(api.get("/api/v1/namespaces/all/configmaps/raftd-1-a-dashboard").at("/data/raftd.json").asText())
                .isEqualTo(Files.readString(KubernetesTools.TOP.resolve("raftd/deploy/grafana-dashboard.json")));
    }

    /// One test, because each step needs the cluster that the previous one leaves.
    @Test
    @Timeout(1500)
    void dataSurvivesARestartALostVolumeResizingAndARestore() throws Exception {
        Map<String, String> founders = installWithTls();
        restartAll(founders);
        Map<String, String> repaired = loseAVolume(founders);
        growShrinkAndGrowOnTheOldClaims(repaired);
        restoreWithoutTlsAndGrow();
    }

    private Map<String, String> installWithTls() throws Exception {
        shell(block("Install", 0));
        shell("kubectl label namespace db pod-security.kubernetes.io/enforce=restricted\n" + block("TLS from a secret", 0));
        shell(block("TLS from a secret", 1).strip() + ports + ",backup.claim=backups,backup.to=/backup/raftd");
        Map<String, String> founders = awaitVoters(3);
        raftctl(0, "put", "greeting", "hello");
        RealCluster.await("the disruption budget",
                () -> api.get("/apis/policy/v1/namespaces/db/poddisruptionbudgets/raftd").at("/status/disruptionsAllowed").asInt() == 1,
                kubelet::logs);
        assertThat(tryShell("helm upgrade raftd $CHART -n db --reuse-values --set ports.peer=1").err()).contains("change the peer URLs");
        return founders;
    }

    private void restartAll(Map<String, String> founders) throws Exception {
        ProcessPod last = kubelet.pod("raftd-0");
        shell(block("Restart and upgrade", 0));
        RealCluster.await("the last pod's restart", () -> !kubelet.pod("raftd-0").equals(last), kubelet::logs);
        assertThat(awaitVoters(3)).isEqualTo(founders);
    }

    private Map<String, String> loseAVolume(Map<String, String> founders) throws Exception {
        ProcessPod victim = kubelet.pod("raftd-1");
        victim.killAndMoveAway(kubelet.claim("data-raftd-1"), dir.resolve("lost"));
        RealCluster.await("the repair", () -> victim.probe("readinessProbe") == 200, kubelet::logs);
        RealCluster.await("a new id", () -> !voters().containsValue(founders.get("raftd-1")), kubelet::logs);
        Map<String, String> repaired = awaitVoters(3);
        assertThat(repaired).containsEntry("raftd-0", founders.get("raftd-0")).doesNotContainValue(founders.get("raftd-1"));
        assertThat(raftctl(1, "get", "greeting")).contains("hello");
        return repaired;
    }

    private void growShrinkAndGrowOnTheOldClaims(Map<String, String> three) throws Exception {
        ProcessPod bystander = kubelet.pod("raftd-2");
        shell(block("Change the number of members", 0));
        Map<String, String> five = awaitVoters(5);
        assertThat(five).containsAllEntriesOf(three);
        raftctl(4, "put", "size", "five");

        // if it exited, the kubelet would restart it, and it would join again
        raftctl(0, "members", "shrink", "raftd", "--to", "4", "--yes");
        ProcessPod removed = kubelet.pod("raftd-4");
        RealCluster.await("the removed member's wait", () -> removed.log().contains("restart it to join as a new member"), kubelet::logs);
        RealCluster.await("its liveness", () -> removed.probe("livenessProbe") == 200, kubelet::logs);
        assertThat(removed.probe("readinessProbe")).isNotEqualTo(200);

        raftctl(0, "transfer", five.get("raftd-3"));
        shell(block("Change the number of members", 1));
        assertThat(awaitVoters(3)).isEqualTo(three);

        shell(block("Change the number of members", 0));
        assertThat(awaitVoters(5)).containsAllEntriesOf(three).doesNotContainValue(five.get("raftd-3"))
                .doesNotContainValue(five.get("raftd-4"));
        assertThat(kubelet.claim("data-raftd-4").resolve("data/set-aside-1/identity")).exists();
        assertThat(raftctl(4, "get", "size")).contains("five");
        assertThat(kubelet.pod("raftd-2")).as("a change of the size restarts no member").isSameAs(bystander);
    }

    private void restoreWithoutTlsAndGrow() throws Exception {
        assertThat(raftctl(0, "backup", "verify")).contains("the hash equals the cluster's");
        shell("helm uninstall raftd -n db");
        statefulSet = "restored-raftd";
        shell(block("Restore a backup", 0).strip() + ports);
        shell(block("Restore a backup", 1).replace("replicas=3", "replicas=2"));
        assertThat(awaitVoters(2)).containsOnlyKeys("restored-raftd-0", "restored-raftd-1");
        assertThat(raftctl(1, "get", "size")).contains("five");
    }

    /// Waits until the StatefulSet is rolled out and its pods are exactly the voters. Returns their ids by pod.
    private Map<String, String> awaitVoters(int count) throws IOException, InterruptedException {
        RealCluster.await(count + " ready pods", () -> {
            JsonNode set = api.get("/apis/apps/v1/namespaces/db/statefulsets/" + statefulSet);
            return set.at("/status/observedGeneration").equals(set.at("/metadata/generation")) && !kubelet.runs(statefulSet + "-" + count)
                    && Stream.of("replicas", "updatedReplicas", "readyReplicas").allMatch(key -> set.at("/status/" + key).asInt() == count);
        }, kubelet::logs);
        AtomicReference<Map<String, String>> voters = new AtomicReference<>();
        RealCluster.await(count + " voters", () -> {
            voters.set(voters());
            return voters.get().size() == count && !voters.get().containsValue("learner");
        }, kubelet::logs);
        return voters.get();
    }

    /// The members' ids by pod, or "learner".
    private Map<String, String> voters() throws IOException, InterruptedException {
        Map<String, String> ids = new TreeMap<>();
        for (JsonNode member : Member.JSON.readTree(raftctl(0, "members", "-o", "json")).get("members")) {
            ids.merge(member.get("peerUrl").asText().replaceAll("https?://|\\..*", ""),
                    member.path("learner").asBoolean() ? "learner" : member.get("id").asText(), (_, _) -> "learner");
        }
        return ids;
    }

    /// Runs a command that may be repeated, until no election interferes with it.
    private String raftctl(int ordinal, String... args) {
        AtomicReference<Dist.Result> result = new AtomicReference<>();
        RealCluster.await("raftctl " + String.join(" ", args), () -> {
            result.set(kubelet.pod(statefulSet + "-" + ordinal)
                    .exec(Stream.concat(Stream.of("raftctl"), Stream.of(args)).toArray(String[]::new)));
            return result.get().status() == 0;
        }, () -> result.get() + kubelet.logs());
        return result.get().out();
    }

    private static String block(String heading, int index) throws IOException {
        return KubernetesTools.commands("docs/kubernetes.md", heading).get(index);
    }

    private String shell(String commands) throws IOException, InterruptedException {
        Dist.Result result = tryShell(commands);
        assertThat(result.status()).as("%s: %s%s", commands, result, kubelet.logs()).isZero();
        return result.out();
    }

    private Dist.Result tryShell(String commands) throws IOException, InterruptedException {
        return Dist.run("", List.of("env", "-C", dir.toString(), "HOME=" + dir, "KUBECONFIG=" + dir.resolve("kubeconfig"), "CHART=" + CHART,
                "PATH=" + Dist.HOME.resolve("bin") + ":" + System.getenv("PATH"), "bash", "-eo", "pipefail", "-c", commands));
    }
}
