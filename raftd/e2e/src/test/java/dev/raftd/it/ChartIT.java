package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the manual's commands for the chart on a real node. Within a test, each step needs the cluster that the previous one leaves.
@Tag("full")
@Tag("alone")
@Tag("soak-chart")
@Timeout(2400)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ChartIT {
    /// The last commit whose chart restored in an init container.
    private static final String EARLIER_CHART = "32604b23";
    private static final String RELEASE_060 = "5376a700";
    private static final String UPGRADE = "helm upgrade raftd $CHART -n db --reuse-values --wait ";
    /// Five members and a job must fit beside the control plane on two cores.
    private static final String SMALL = " --set resources.requests.cpu=100m,resources.requests.memory=256Mi";
    /// Root's password on the source of a copy, and therefore on the copy.
    private static final String PASSWORD = "password-of-the-source";
    private static final String ROOT = "RAFTCTL_USER=root RAFTCTL_PASSWORD=" + PASSWORD;
    private static final String SOURCE = "kubectl -n db exec old-raftd-0 -- raftctl --timeout 60s ";
    /// The flags of curl for a client's files in the current directory.
    private static final String CERTIFICATE = " --cert tls.crt --key tls.key";
    private static final String IMPORTED = "imported revision";

    private KubernetesNode node;
    private String chart;

    @BeforeAll
    @Timeout(900)
    void boot(@TempDir Path dir) throws Exception {
        node = KubernetesNode.cluster(dir, S3Server.PROGRAM);
        chart = node.copy(BuiltPackages.file("*.tgz"));
        node.shell("tar -xf " + node.copy(BuiltPackages.file("*.tar.gz")) + " -C /opt; ln -s /opt/raftd-*/bin/raftd /usr/local/bin");
    }

    @AfterAll
    void shutDown() throws IOException {
        if (node != null) {
            node.close();
        }
    }

    @BeforeEach
    void createNamespace() throws Exception {
        shell(block("Install", 0) + "kubectl label namespace db pod-security.kubernetes.io/enforce=restricted");
    }

    @AfterEach
    @Timeout(900)
    void deleteNamespace() throws Exception {
        // with pods left, the namespace controller would pause for half of their grace period
        shell("kubectl -n db delete statefulsets,jobs,pods --all --now; kubectl delete namespace db");
    }

    /// The definitions of the operators' kinds have no schema here, so only the built-in kinds are validated.
    @Test
    void apiServerAcceptsAllOptionalObjects() throws Exception {
        for (String type : List.of("Issuer.cert-manager.io", "Certificate.cert-manager.io", "ServiceMonitor.monitoring.coreos.com",
                "PrometheusRule.monitoring.coreos.com")) {
            String[] parts = type.split("\\.", 2);
            node.shell(
                    """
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
        node.await("kubectl get issuers,certificates,servicemonitors,prometheusrules");
        JsonNode objects = Member.JSON.readTree(shell("helm template 1.a $CHART -n db " + ChartValuesIT.EVERYTHING
                + " | kubectl apply --dry-run=server --validate=strict --warnings-as-errors -o json -f -"));
        assertThat(objects.findValuesAsText("secretName")).contains("raftd-1-a-member", "raftd-1-a-client-root", "raftd-1-a-client-app");
        assertThat(objects.findValuesAsText("alert")).contains("RaftdNoLeader");
        assertThat(objects.findValuesAsText("raftd.json"))
                .containsExactly(Files.readString(KubernetesTools.TOP.resolve("raftd/dist/grafana-dashboard.json")));
    }

    /// Argo CD does not tell an installation from an upgrade.
    @Test
    void theHookSucceedsBeforeItsConfigMapAndSecretsExist() throws Exception {
        shell("helm template raftd $CHART -n db -s templates/shrink-job.yaml --set tls.certManager.enabled=true,auth.rootPasswordSecret=root"
                + " | kubectl apply -f -");
        assertThat(node.await("kubectl -n db get job raftd-shrink | grep -E 'Complete|Failed'")).contains("Complete");
    }

    @Test
    void aNewReleaseServesOnlyClientsWithItsCertificates() throws Exception {
        String notes = shell(block("Install", 1).strip() + SMALL);
        Map<String, String> founders = awaitVoters(3);
        String pods = podIds();
        String secrets = secretVersions();
        // the notes' commands for a client
        shell(notes.substring(notes.indexOf("Clients need")).lines().filter(line -> line.startsWith("    "))
                .collect(Collectors.joining("\n")).replace(" CHART ", " $CHART "));
        assertThat(podIds()).isEqualTo(pods);
        assertThat(secretVersions()).contains(secrets.split("\n", -1)).contains("raftd-tls-client-app");
        assertThat(shell("kubectl -n db get roles,rolebindings,serviceaccounts -o name")).doesNotContain("raftd");
        assertThat(shell("helm get all raftd -n db")).doesNotContain("PRIVATE KEY", "kind: Secret");

        String write = curl(0, 2379, "/v1/kv/key") + " -X PUT -H 'Content-Type: application/octet-stream' -d written --fail";
        shell(write + CERTIFICATE);
        assertThat(value(1)).isEqualTo("written");
        failure(write);
        failure(write.replace("https:", "http:"));
        failure(curl(0, 2380, "/members") + CERTIFICATE + " --fail");
        shell(saveSecret("raftd-tls-member", "member") + curl(0, 2380, "/members") + " --cert member/tls.crt --key member/tls.key --fail");

        shell("helm uninstall raftd -n db --wait; kubectl -n db delete pods --all --now");
        assertThat(failure(block("Install", 1).strip() + " --set tls.enabled=false")).contains("is from a release with TLS");
        shell(block("Install", 1).strip() + SMALL);
        assertThat(awaitVoters(3)).isEqualTo(founders);
        assertThat(shell(curl(2, 2379, "/v1/kv/key") + CERTIFICATE + " --fail")).contains("written");
    }

    @Test
    void aReleaseOf060StaysInClearText() throws Exception {
        installRelease060();
        put("first");
        Map<String, String> founders = awaitVoters(3);
        String pods = podIds();

        // as Argo CD and plain manifests would, without the value
        String render = "helm template raftd $CHART -n db" + SMALL;
        shell(render + " -s templates/tls-job.yaml | kubectl apply -f -");
        assertThat(node.await("kubectl -n db get job raftd-tls | grep -E 'Complete|Failed'")).contains("Failed");
        assertThat(shell("kubectl -n db logs job/raftd-tls")).contains("set tls.enabled=false");
        assertThat(failure(render + " --no-hooks | kubectl apply --dry-run=server -f -")).contains("updates to statefulset spec");
        assertThat(failure(UPGRADE + "--set tls.enabled=true")).contains("change the peer URLs");
        assertThat(podIds()).isEqualTo(pods);

        assertThat(shell("helm upgrade raftd $CHART -n db --wait" + SMALL)).contains("TLS is off");
        assertThat(awaitVoters(3)).isEqualTo(founders);
        assertThat(shell("kubectl -n db exec raftd-0 -- raftd --version")).contains(BuiltPackages.version());
        assertThat(value(2)).isEqualTo("first");
        assertThat(shell("kubectl -n db get secrets -o name")).doesNotContain("raftd-tls");

        growWithUsers(founders);
    }

    private void installRelease060() throws Exception {
        Path checkout = Dist.release(RELEASE_060).getParent().getParent();
        BuiltPackages.output("tar", "-chf", node.home().resolve("0.6.0.tar").toString(), "-C", checkout.toString(), "raftd/deploy/chart");
        BuiltPackages.output("cp", "-a", checkout.resolve("target/dist").toString(), node.home().resolve("dist-0.6.0").toString());
        shell("kube-node swap docker.io/library/raftd:0.6.0 " + BuiltPackages.file("*.oci.tar").getFileName() + " dist-0.6.0\n"
                + "mkdir 0.6.0; tar -xf 0.6.0.tar -C 0.6.0; CHART=./0.6.0/raftd/deploy/chart/raftd\n" + block("Install", 1).strip()
                + SMALL);
        assertThat(shell("kubectl -n db exec raftd-0 -- raftd --version")).contains("0.6.0");
    }

    private void growWithUsers(Map<String, String> founders) throws Exception {
        String raftctl = "kubectl -n db exec raftd-0 -- raftctl --timeout 60s ";
        shell(raftctl + "user add root:" + PASSWORD + "\n" + raftctl + "auth enable");
        assertThat(failure(UPGRADE + "--set replicas=4")).contains("set auth.rootPasswordSecret");
        shell("kubectl -n db create secret generic root --from-literal=password=" + PASSWORD + "\n" + UPGRADE
                + "--set replicas=4,auth.rootPasswordSecret=root");
        Map<String, String> four = awaitVoters(4, ROOT);
        assertThat(four).containsAllEntriesOf(founders);

        shell(UPGRADE + "--set replicas=3");
        assertThat(awaitVoters(3, ROOT)).isEqualTo(founders);
        shell(UPGRADE + "--set replicas=4");
        assertThat(awaitVoters(4, ROOT)).as("on the claim of a removed member").doesNotContainValue(four.get("raftd-3"));
    }

    /// A line for each generated secret, which changes with its content.
    private String secretVersions() throws IOException, InterruptedException {
        return shell("kubectl -n db get secrets -l raftd.dev/certificates-of=raftd"
                + " -o 'jsonpath={range .items[*]}{.metadata.name}={.metadata.resourceVersion};{\"\\n\"}{end}'");
    }

    /// Commands that write the files of a secret into a directory.
    private static String saveSecret(String secret, String directory) {
        return """
                mkdir -p %2$s
                for file in ca.crt tls.crt tls.key; do
                    kubectl -n db get secret %1$s -o "go-template={{index .data \\"$file\\" | base64decode}}" >%2$s/$file
                done
                """.formatted(secret, directory);
    }

    /// A request to one pod under the Service's name. It trusts `ca.crt` in the current directory.
    private String curl(int ordinal, int port, String path) throws IOException, InterruptedException {
        String address = shell("kubectl -n db get pod raftd-" + ordinal + " -o jsonpath={.status.podIP}");
        return "curl -sS --max-time 60 --cacert ca.crt --resolve raftd.db.svc:%1$d:%2$s https://raftd.db.svc:%1$d%3$s".formatted(port,
                address, path);
    }

    @Test
    void noWriteFailsDuringRestartsALostVolumeAndResizing() throws Exception {
        upgradeFromTheEarlierChart();
        String service = shell("kubectl -n db get service raftd -o jsonpath={.spec.clusterIP}");
        String script = node.copy(KubernetesTools.TOP.resolve("raftd/e2e/src/test/resources/machine/write-without-retries"));
        try (BackgroundProcess writer = new BackgroundProcess(node.command("bash", script, service))) {
            restartWhileAMemberIsDown();
            loseAVolume();
            growAndShrink();
            node.await("touch stop-writing; test -e stopped-writing");
            assertThat(writer.out().lines().distinct()).containsExactly("200");
        }
        shrinkWithAPassword(service);
    }

    private void shrinkWithAPassword(String service) throws Exception {
        String etcdctl = "etcdctl --dial-timeout 60s --command-timeout 60s --endpoints " + service + ":2379 ";
        shell(etcdctl + "user add 'root:a $b'; " + etcdctl + "auth enable\n" + block("Change the number of members", 1));
        assertThat(shell(etcdctl + "--user 'root:a $b' member list").lines()).hasSize(3);

        String withoutLogin = "read -r all </etc/raftd/release/endpoints; raftctl chart pre-stop ${all%%,*},$RAFTCTL_ENDPOINTS,http://127.0.0.1:1";
        try (BackgroundProcess hook = new BackgroundProcess(
                node.command("kubectl", "-n", "db", "exec", "raftd-1", "--", "sh", "-c", withoutLogin))) {
            RealCluster.await("the hook to wait", () -> hook.err().contains("the quorum may depend on this member"), hook::err);
        }
    }

    private void upgradeFromTheEarlierChart() throws Exception {
        BuiltPackages.output("git", "-C", KubernetesTools.TOP.toString(), "archive", "-o", node.home().resolve("earlier.tar").toString(),
                EARLIER_CHART, "raftd/deploy", "raftd/alerts.yml");
        shell("tar -xf earlier.tar; CHART=./raftd/deploy/chart/raftd\n" + block("Install", 1).strip() + SMALL + ",image.tag="
                + BuiltPackages.version());
        put("first");
        Map<String, String> founders = awaitVoters(3);
        shell("kubectl -n db create secret generic root --from-literal='password=a $b'\n" + UPGRADE + "--set auth.rootPasswordSecret=root");
        assertThat(awaitVoters(3)).isEqualTo(founders);
        assertThat(failure(UPGRADE + "--set ports.peer=1")).contains("change the peer URLs");
        assertThat(shell("kubectl -n db get pdb raftd -o jsonpath={.spec.minAvailable}")).isEqualTo("2");
    }

    private void restartWhileAMemberIsDown() throws Exception {
        Map<String, String> before = awaitVoters(3);
        // a pod that the Service no longer lists, and whose new image has no raftd
        shell("kubectl -n db exec raftd-0 -- raftctl chart pre-stop; kubectl -n db wait pod/raftd-0 --for=condition=Ready=false\n"
                + "kubectl -n db set image pod/raftd-0 raftd=localhost/busybox:1");
        node.await("kubectl -n db get pod raftd-0 | grep -E 'Error|BackOff'");
        shell(block("Restart and upgrade", 0));

        assertThat(failure(UPGRADE + "--set podLabels.team=a")).contains("would cost the quorum", "raftd-0");
        assertThat(shell("kubectl -n db get pod raftd-2")).contains("Terminating");
        assertThat(value(2)).isEqualTo("first");

        shell("kubectl -n db delete pod raftd-0");
        assertThat(awaitVoters(3)).isEqualTo(before);
    }

    private void loseAVolume() throws Exception {
        Map<String, String> before = awaitVoters(3);
        shell(block("A lost volume", 0));
        assertThat(awaitVoters(3)).containsEntry("raftd-0", before.get("raftd-0")).doesNotContainValue(before.get("raftd-1"));
        assertThat(value(1)).isEqualTo("first");
    }

    private void growAndShrink() throws Exception {
        Map<String, String> three = awaitVoters(3);
        String pods = podIds();
        shell(block("Change the number of members", 0));
        Map<String, String> five = awaitVoters(5);
        shell("kubectl -n db exec raftd-0 -- raftctl transfer " + five.get("raftd-3"));
        shell(block("Change the number of members", 1));
        assertThat(awaitVoters(3)).isEqualTo(three);

        shell(UPGRADE + "--set replicas=4");
        assertThat(awaitVoters(4)).containsAllEntriesOf(three).doesNotContainValue(five.get("raftd-3"));
        assertThat(podIds()).as("a change of the size restarts no member").isEqualTo(pods);
    }

    @Test
    void aRestoreWithTlsRunsOnceAndSurvivesRollbacks() throws Exception {
        shell("""
                kubectl -n db apply -f - <<END
                {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "backups"},
                 "spec": {"accessModes": ["ReadWriteMany"], "resources": {"requests": {"storage": "1Gi"}}}}
                END
                """ + block("TLS from a secret", 0));
        shell(block("TLS from a secret", 1).strip() + SMALL + ",backup.claim=backups,backup.to=/backup/raftd");
        put("saved");
        put("mistake");
        shell(block("Install", 2) + block("Jobs that run etcdctl", 0) + "kubectl -n db exec raftd-0 -- raftctl backup verify");

        String restore = block("Restore a backup", 0).replace("[]", "[\"--to-revision=2\"]");
        String pods = podIds();
        assertThat(failure(restore.replace("/restore/raftd", "/restore/misspelled"))).contains("rehearsal:", "misspelled");
        assertThat(podIds()).isEqualTo(pods);
        assertThat(value(2)).isEqualTo("mistake");

        shell(restore);
        assertThat(value(2)).isEqualTo("saved");
        put("newer");
        pods = podIds();
        assertThat(shell(restore)).contains("NOTHING WAS RESTORED");
        shell("helm rollback raftd 1 -n db --wait; helm rollback raftd 3 -n db --wait");
        assertThat(podIds()).isEqualTo(pods);
        assertThat(shell(block("Delete old data", 0))).contains("set-aside-3");

        shell(block("A lost volume", 0).replace("raftd-1", "raftd-0"));
        assertThat(awaitVoters(3)).containsOnlyKeys("raftd-0", "raftd-1", "raftd-2");
        assertThat(value(0)).isEqualTo("newer");

        shell("kubectl -n db delete pvc data-raftd-0 data-raftd-1 --wait=false; kubectl -n db delete pod raftd-0 raftd-1 --now");
        shell(block("A lost volume", 1));
        assertThat(value(0)).isEqualTo("newer");
        shell("kubectl -n db exec raftd-0 -- raftctl backup verify");
    }

    @Test
    void aReleaseThatIsGoneReturnsFromS3AndFromASnapshotFile() throws Exception {
        startS3();
        String install = block("Install", 1).strip() + SMALL + ",replicas=1,serviceAccount.create=true,backup.to=s3://backups/raftd"
                + ",s3.credentialsSecret=s3-keys,s3.endpoint=http://" + KubernetesNode.ADDRESS + ":8333";
        shell(install);
        put("in the file");
        shell(block("Snapshot files", 0));
        put("in the archive");
        shell("kubectl -n db exec raftd-0 -- raftctl backup verify; helm uninstall raftd -n db; kubectl -n db delete pvc --all");

        shell(install + ",restore.from=s3://backups/raftd");
        assertThat(value(0)).isEqualTo("in the archive");
        shell(block("Snapshot files", 1));
        assertThat(value(0)).isEqualTo("in the file");

        put("newer");
        shell("kubectl -n db delete configmap raftd-restored");
        assertThat(failure(UPGRADE)).contains("no such restore is recorded");
        shell("helm uninstall raftd -n db\n" + install
                + ",restore.id=today,restore.claim=data-raftd-0,restore.from=/restore/today.snap");
        assertThat(value(0)).as("the volume also records the restore").isEqualTo("newer");
    }

    @Test
    void aCopyFollowsItsSourceSurvivesALostVolumeAndIsPromoted() throws Exception {
        installSource();
        String pod = shell("kubectl -n db get pod old-raftd-0 -o jsonpath={.metadata.uid}");
        assertThat(failure("helm upgrade old $CHART -n db --reuse-values --wait --set 'follow.urls={http://other.db.svc:2379}'"))
                .contains("this release is not a copy");
        assertThat(shell("kubectl -n db get pod old-raftd-0 -o jsonpath={.metadata.uid}")).isEqualTo(pod);

        shell(block("Copy another cluster", 0).strip() + SMALL);
        Map<String, String> founders = awaitVoters(3, ROOT);
        assertThat(shell("kubectl -n db logs raftd-0")).contains(IMPORTED);
        assertThat(shell("kubectl -n db get statefulset raftd -o json")).contains("--client-cert-auth")
                .doesNotContain("--i-accept-plaintext");
        assertThat(request(2, "/v1/status")).contains("\"state\":\"standby\"");
        awaitCopied("imported");
        shell(SOURCE + "put key followed");
        awaitCopied("followed");
        assertThat(failure(raftctl(1) + "put key refused")).contains("read-only");

        shell(block("A lost volume", 0).replace("raftd-1", "raftd-0"));
        assertThat(awaitVoters(3, ROOT)).containsEntry("raftd-1", founders.get("raftd-1")).containsEntry("raftd-2", founders.get("raftd-2"))
                .doesNotContainValue(founders.get("raftd-0"));
        shell(SOURCE + "put key last");
        awaitCopied("last");
        assertThat(shell("for n in 0 1 2; do kubectl -n db logs raftd-$n; done")).doesNotContain(IMPORTED, "importing", PASSWORD);
        assertThat(shell("helm get all raftd -n db")).doesNotContain(PASSWORD);

        promoteAndStopFollowing();
    }

    /// One member that requires both a client certificate and a login.
    private void installSource() throws Exception {
        shell("""
                raftd certs --dir source-pki --client root --anonymous-client copy \\
                    --member 'member=*.old-raftd-headless.db.svc.cluster.local,old-raftd.db.svc'
                for pair in old-member=member old-root=root source-tls=copy; do
                    kubectl -n db create secret generic ${pair%=*} --from-file=source-pki/ca.crt \\
                        --from-file=tls.crt=source-pki/${pair#*=}.crt --from-file=tls.key=source-pki/${pair#*=}.key
                done
                """);
        shell("kubectl -n db create secret generic source-root --from-literal=password=" + PASSWORD);
        shell("helm install old $CHART -n db --wait" + SMALL + ",replicas=1,tls.secret=old-member,tls.rootSecret=old-root");
        shell(SOURCE + "put key imported\n" + SOURCE + "user add root:" + PASSWORD + "\n" + SOURCE + "auth enable");
    }

    private void promoteAndStopFollowing() throws Exception {
        assertThat(request(1, "/v1/follow/promote -X POST")).contains("source_running");
        shell("helm uninstall old -n db --wait; kubectl -n db wait pod/old-raftd-0 --for=delete --timeout 5m");
        assertThat(request(1, "/v1/follow/promote -X POST")).startsWith("{\"revision\":");
        shell(raftctl(1) + "put key promoted");

        Map<String, String> before = awaitVoters(3, ROOT);
        shell(block("Copy another cluster", 1));
        assertThat(awaitVoters(3, ROOT)).isEqualTo(before);
        assertThat(shell("kubectl -n db get pods -l app.kubernetes.io/component=member -o json")).doesNotContain("--follow", "source-tls");
        assertThat(shell(raftctl(0) + "get key").strip()).isEqualTo("promoted");
        shell(raftctl(2) + "put key ordinary");

        assertThat(failure("kubectl -n db exec raftd-0 -- env " + ROOT + " raftctl --timeout 60s chart pre-follow"))
                .contains("was promoted");
        assertThat(failure("kubectl -n db exec raftd-0 -- env " + ROOT + "-misspelled raftctl --timeout 60s chart pre-follow"))
                .contains("cannot tell");
    }

    private void awaitCopied(String value) throws Exception {
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            node.await("test \"$(" + raftctl(ordinal) + "get key)\" = " + value);
        }
    }

    /// The start of a command that runs as root in a pod of the copy.
    private static String raftctl(int ordinal) {
        return "kubectl -n db exec raftd-" + ordinal + " -- env " + ROOT + " raftctl --timeout 60s ";
    }

    /// Sends a request as root to a pod of the copy, and returns the body of the response.
    private String request(int ordinal, String pathAndFlags) throws IOException, InterruptedException {
        return shell(saveSecret("raftd-tls-client-root", "copy") + "cd copy\n" + curl(ordinal, 2379, pathAndFlags) + CERTIFICATE);
    }

    /// The server ends with the node.
    private void startS3() throws Exception {
        shell("""
                kubectl -n db create secret generic s3-keys --from-literal=AWS_ACCESS_KEY_ID=access --from-literal=AWS_SECRET_ACCESS_KEY=secret
                mkdir s3
                AWS_ACCESS_KEY_ID=access AWS_SECRET_ACCESS_KEY=secret weed server -dir=s3 -ip=%s -s3 -master.telemetry=false \\
                    -master.peers=none -master.volumeSizeLimitMB=64 -volume.max=30 -volume.minFreeSpace=0 >s3.log 2>&1 &
                """
                .formatted(KubernetesNode.ADDRESS));
        node.await(
                "busybox wget -q -O - --post-data '' --header 'Content-Type:' http://" + KubernetesNode.ADDRESS + ":8888/buckets/backups/");
    }

    private Map<String, String> awaitVoters(int count) throws IOException, InterruptedException {
        return awaitVoters(count, "");
    }

    /// Waits until the StatefulSet is rolled out and its pods are exactly the voters. Returns their ids by pod.
    ///
    /// @param login variables for raftctl
    private Map<String, String> awaitVoters(int count, String login) throws IOException, InterruptedException {
        String members = node.await("""
                count=%d login='%s'
                kubectl -n db rollout status statefulset/raftd --timeout 5m >&2
                pods=$(kubectl -n db get pods -l app.kubernetes.io/component=member,app.kubernetes.io/instance=raftd --no-headers)
                test "$(wc -l <<<"$pods") $(grep -c '1/1 *Running' <<<"$pods")" = "$count $count"
                members=$(kubectl -n db exec raftd-0 -- ${login:+env $login} raftctl members -o json)
                test "$(grep -o '"peerUrl"' <<<"$members" | wc -l)" = $count
                echo "$members"
                """.formatted(count, login));
        Map<String, String> ids = new TreeMap<>();
        for (JsonNode member : Member.JSON.readTree(members).get("members")) {
            ids.put(member.get("peerUrl").asText().replaceAll("https?://|\\..*", ""), member.get("id").asText());
        }
        return ids;
    }

    private String podIds() throws IOException, InterruptedException {
        return shell("kubectl -n db get pods raftd-0 raftd-1 raftd-2 -o 'jsonpath={.items[*].metadata.uid}'");
    }

    private void put(String value) throws IOException, InterruptedException {
        shell("kubectl -n db exec raftd-0 -- raftctl --timeout 60s put key '" + value + "'");
    }

    private String value(int ordinal) throws IOException, InterruptedException {
        return shell("kubectl -n db exec raftd-" + ordinal + " -- raftctl --timeout 60s get key").strip();
    }

    private static String block(String heading, int index) throws IOException {
        return Manual.blocks(heading, "operate/kubernetes.md", "operate/kubernetes-restore.md", "reference/chart.md").get(index);
    }

    private String shell(String commands) throws IOException, InterruptedException {
        return node.shell("CHART=" + chart + "\n" + commands);
    }

    /// Runs commands that must fail, and returns all their output.
    private String failure(String commands) throws IOException, InterruptedException {
        Dist.Result result = node.run("CHART=" + chart + "\n" + commands);
        assertThat(result.status()).as("%s: %s", commands, result).isNotZero();
        return result.out() + result.err();
    }
}
