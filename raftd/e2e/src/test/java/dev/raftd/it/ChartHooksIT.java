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
import org.junit.jupiter.params.provider.ValueSource;

/// The chart's hooks and checks with the real Helm and API server. Instead of a kubelet, the test runs a job's command with the job's account.
@Tag("full")
@Tag("soak-chart")
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ChartHooksIT {
    private static final String CLEAR_TEXT = " raftd $CHART --set tls.enabled=false";
    private static final String RESTORE = CLEAR_TEXT + ",restore.id=a,restore.from=s3://bucket/a,s3.credentialsSecret=keys";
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
        run("install" + CLEAR_TEXT);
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
        run("install" + CLEAR_TEXT);
        try (BackgroundProcess helm = helm("upgrade" + RESTORE + " --timeout 20s"); BackgroundProcess job = job("raftd-restore")) {
            assertThat(helm.status()).isNotZero();
            assertFails(job, "longer timeout");
        }
        assertThat(hasStatefulSet()).isTrue();
    }

    @Test
    void pendingUpgradeRestores() throws Exception {
        run("install" + CLEAR_TEXT);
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

    @Test
    void theJobCreatesAndRenewsCertificatesWithItsOwnRights() throws Exception {
        runCertificateJob("install raftd $CHART");
        JsonNode authority = api.get(core("secrets/raftd-tls-ca"));
        assertThat(runCertificateJob("upgrade raftd $CHART --set tls.clients={app},tls.dnsNames={db.example}").lines())
                .containsExactly("renewed the secret raftd-tls-member", "created the secret raftd-tls-client-app");
        assertThat(api.get(core("secrets/raftd-tls-ca"))).isEqualTo(authority);

        assertRefused("upgrade" + CLEAR_TEXT, "change the peer URLs");
        assertRefused("upgrade raftd $CHART --set tls.certManager.enabled=true", "certificates that the chart creates");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --reuse-values"})
    void anUpgradeFrom060KeepsClearTextAndCanBeRolledBack(String flag) throws Exception {
        run("install raftd " + chart060());
        for (String command : List.of("upgrade raftd $CHART" + flag, "upgrade raftd $CHART" + flag, "rollback raftd 1")) {
            run(command + " --no-hooks");
            assertThat(statefulSet()).as(command).contains("--listen-peer-urls=http://", "--listen-client-urls=http://");
        }
        assertRefused("upgrade raftd $CHART --set tls.enabled=true" + flag, "change the peer URLs");
    }

    @Test
    void anUpgradeFrom060NeedsTheSecretsOfTheRelease() throws Exception {
        run("install raftd " + chart060() + " --set tls.secret=own,tls.rootSecret=root");
        assertRefused("upgrade raftd $CHART --reset-values", "in the secret own; set tls.secret");
        run("upgrade raftd $CHART --reuse-values --no-hooks");
        assertThat(statefulSet()).contains("\"secretName\":\"own\"").doesNotContain("raftd-tls");
    }

    @Test
    void aCopyOf060InClearTextNeedsTheValue() throws Exception {
        run("install raftd " + chart060() + " --set follow.urls={https://source:2379}");
        assertRefused("upgrade raftd $CHART --reuse-values", "set tls.enabled=false");
        run("upgrade" + CLEAR_TEXT + " --reuse-values --no-hooks");
        assertThat(statefulSet()).contains("--i-accept-plaintext");
    }

    @Test
    void claimsOfAnotherOriginNeedAValue() throws Exception {
        assertThat(api.status("POST", core("persistentvolumeclaims"), """
                {"metadata": {"name": "data-raftd-1"},
                 "spec": {"volumeName": "a", "accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}
                """)).isEqualTo(201);
        assertRefused("install raftd $CHART", "data-raftd-1 may hold the data of a release in clear text");
        run("install other $CHART --dry-run=server");
        run("install" + CLEAR_TEXT + " --dry-run=server");
        runCertificateJob("install raftd $CHART --set tls.enabled=true");
    }

    /// Plays the kubelet and the job controller for all jobs of the command. Returns the log of the job for the certificates.
    private String runCertificateJob(String arguments) throws Exception {
        try (BackgroundProcess helm = helm(arguments); BackgroundProcess job = job("raftd-tls")) {
            int status = job.status();
            assertThat(status).as(job.err()).isZero();
            completeJob("raftd-tls");
            if (arguments.startsWith("upgrade")) {
                completeJob("raftd-shrink");
            }
            status = helm.status();
            assertThat(status).as(helm.err()).isZero();
            return job.err();
        }
    }

    private void completeJob(String name) throws Exception {
        RealCluster.await(name, () -> api.status("GET", jobPath(name), "") == 200, api::log);
        assertThat(api.status("PATCH", jobPath(name) + "/status", """
                {"status": {"startTime": "2026-01-01T00:00:00Z", "completionTime": "2026-01-01T00:00:01Z", "succeeded": 1,
                 "conditions": [{"type": "SuccessCriteriaMet", "status": "True"}, {"type": "Complete", "status": "True"}]}}
                """)).isEqualTo(200);
    }

    private void assertRefused(String arguments, String reason) throws Exception {
        try (BackgroundProcess helm = helm(arguments)) {
            assertFails(helm, reason);
        }
    }

    private static Path chart060() {
        return Dist.release("5376a700").resolve("../../raftd/deploy/chart/raftd").normalize();
    }

    private String statefulSet() throws Exception {
        return api.get("/apis/apps/v1/namespaces/" + namespace + "/statefulsets/raftd").path("spec").toString();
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
                Map.of("CHART", KubernetesTools.TOP.resolve("raftd/dist/chart/raftd").toString(), "HOME", dir.toString(),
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
