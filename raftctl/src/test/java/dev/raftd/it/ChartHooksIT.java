package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The chart's restore with the real Helm and API server. Instead of a kubelet, the test runs a job's command with the job's account.
@Tag("full")
@Tag("soak-chart")
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ChartHooksIT {
    private static final String RESTORE = " raftd $CHART --set restore.id=a,restore.from=s3://bucket/a,s3.credentialsSecret=keys";
    private static final String CANCELLED = "Helm no longer waits";

    private Path dir;
    private RealCluster cluster;
    private ApiServer api;
    private int tests;
    private String namespace;
    private String driver;

    @BeforeAll
    @Timeout(300)
    void start(@TempDir Path temporary) throws Exception {
        KubernetesTools.assumeInstalled("helm", ApiServer.PROGRAM);
        dir = temporary;
        cluster = RealCluster.steady(dir, 1);
        api = new ApiServer(dir, cluster);
        api.awaitReady();
        Files.writeString(dir.resolve("kubeconfig"), api.kubeconfig());
        Files.copy(dir.resolve("certificates/apiserver.crt"), dir.resolve("ca.crt"));
    }

    @AfterAll
    void stop() throws Exception {
        try (RealCluster _ = cluster) {
            if (api != null) {
                api.close();
            }
        }
    }

    @BeforeEach
    void createNamespace() throws IOException {
        namespace = "db" + ++tests;
        driver = "secret";
        api.create("/api/v1/namespaces", namespace);
        api.create(core("serviceaccounts"), "default");
        Files.writeString(dir.resolve("namespace"), namespace);
    }

    @ParameterizedTest
    @CsvSource({"secret, INT", "configmap, TERM"})
    void interruptDuringTheRehearsalLeavesTheMembersRunning(String storage, String signal) throws Exception {
        driver = storage;
        run("install raftd $CHART");
        try (BackgroundProcess helm = helm("upgrade" + RESTORE); BackgroundProcess job = job("raftd-restore")) {
            String pod = awaitPod(job);
            helm.signal(signal);
            assertThat(helm.status()).isNotZero();
            complete(pod);
            assertFails(job, CANCELLED);
        }
        assertThat(hasStatefulSet()).isTrue();
        assertThat(api.get(core("pods")).path("items")).isEmpty();
    }

    /// From 3.19 on, Helm also deletes the job's rights.
    @Test
    void timeoutEndsTheRestore() throws Exception {
        run("install raftd $CHART");
        try (BackgroundProcess helm = helm("upgrade" + RESTORE + " --timeout 20s"); BackgroundProcess job = job("raftd-restore")) {
            assertThat(helm.status()).isNotZero();
            assertFails(job, "longer timeout");
        }
        assertThat(hasStatefulSet()).isTrue();
    }

    @Test
    void pendingUpgradeRestores() throws Exception {
        run("install raftd $CHART");
        try (BackgroundProcess _ = helm("upgrade" + RESTORE); BackgroundProcess job = job("raftd-restore")) {
            RealCluster.await("the restore", () -> {
                for (JsonNode pod : api.get(core("pods")).path("items")) {
                    complete(pod.at("/metadata/name").asText());
                }
                return job.err().contains("restored s3://bucket/a");
            }, job::err);
            assertThat(job.status()).isZero();
        }
        assertThat(hasStatefulSet()).isFalse();
    }

    @Test
    void lateJobOfAnInterruptedInstallationLeavesOldVolumesAlone() throws Exception {
        assertThat(api.status("POST", core("persistentvolumeclaims"),
                """
                        {"metadata": {"name": "data-raftd-0"},
                         "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}
                        """))
                .isEqualTo(201);
        try (BackgroundProcess helm = helm("install" + RESTORE)) {
            RealCluster.await("the job", () -> api.status("GET", jobPath("raftd-restore"), "") == 200, helm::err);
            helm.signal("INT");
            assertThat(helm.status()).isNotZero();
        }
        assertJobFails("raftd-restore", CANCELLED);
        run("uninstall raftd");
        assertJobFails("raftd-restore", "the restore was cancelled");
    }

    private void assertJobFails(String name, String reason) throws Exception {
        try (BackgroundProcess job = job(name)) {
            assertFails(job, reason);
        }
    }

    private static void assertFails(BackgroundProcess job, String reason) throws Exception {
        assertThat(job.status()).isNotZero();
        assertThat(job.err()).contains(reason);
    }

    private BackgroundProcess helm(String arguments) throws IOException {
        return new BackgroundProcess(List.of("sh", "-c", "exec helm -n " + namespace + " " + arguments), dir,
                Map.of("CHART", KubernetesTools.TOP.resolve("raftd/deploy/chart/raftd").toString(), "HOME", dir.toString(),
                        "KUBECONFIG", dir.resolve("kubeconfig").toString(), "HELM_DRIVER", driver));
    }

    private void run(String arguments) throws Exception {
        try (BackgroundProcess helm = helm(arguments)) {
            int status = helm.status();
            assertThat(status).as(helm.err()).isZero();
        }
    }

    private BackgroundProcess job(String name) throws Exception {
        RealCluster.await(name, () -> api.status("GET", jobPath(name), "") == 200, api::log);
        JsonNode pod = api.get(jobPath(name)).at("/spec/template/spec");
        String issued = api.send("POST", core("serviceaccounts/" + pod.path("serviceAccountName").asText("default") + "/token"), "{}")
                .body();
        Files.writeString(dir.resolve("token"), Member.JSON.readTree(issued).requiredAt("/status/token").asText());
        String port = Integer.toString(api.port());
        Map<String, String> variables = Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", port,
                "PATH", Dist.HOME.resolve("bin") + ":" + System.getenv("PATH"), "RAFTCTL_JAVA_OPTS", "-Draftctl.serviceAccount=" + dir);
        return new BackgroundProcess(Stream.of("command", "args").flatMap(key -> pod.at("/containers/0/" + key).valueStream())
                .map(word -> word.asText().replace("$(KUBERNETES_SERVICE_HOST)", "127.0.0.1").replace("$(KUBERNETES_SERVICE_PORT)", port))
                .toList(), dir, variables);
    }

    private String awaitPod(BackgroundProcess job) throws Exception {
        RealCluster.await("a pod", () -> !api.get(core("pods")).path("items").isEmpty(), job::err);
        return api.get(core("pods")).at("/items/0/metadata/name").asText();
    }

    /// The job may have deleted the pod already.
    private void complete(String pod) throws InterruptedException {
        assertThat(api.status("PATCH", core("pods/" + pod + "/status"), """
                {"status": {"containerStatuses": [{"name": "restore", "state": {"terminated": {"exitCode": 0}}}]}}
                """)).isIn(200, 404);
    }

    private boolean hasStatefulSet() throws Exception {
        return !api.get("/apis/apps/v1/namespaces/" + namespace + "/statefulsets").path("items").isEmpty();
    }

    private String jobPath(String name) {
        return "/apis/batch/v1/namespaces/" + namespace + "/jobs/" + name;
    }

    private String core(String resource) {
        return "/api/v1/namespaces/" + namespace + "/" + resource;
    }
}
