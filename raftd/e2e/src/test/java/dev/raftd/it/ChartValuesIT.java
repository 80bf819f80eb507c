package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/// What Helm makes of the chart's values, without a cluster.
@Tag("full")
@Tag("soak-chart")
final class ChartValuesIT {
    static final String EVERYTHING = "--set tls.certManager.enabled=true,tls.certManager.clients={app},backup.to=s3://bucket/a"
            + ",backup.retention=24h,s3.endpoint=https://s3.example,s3.region=eu,s3.credentialsSecret=keys,s3.caSecret=ca"
            + ",monitoring.serviceMonitor=true,monitoring.prometheusRule=true,monitoring.dashboard=true,monitoring.labels.release=prometheus"
            + ",antiAffinity=required,auth.rootPasswordSecret=root,nodeSelector.disk=ssd,podLabels.team=a,replicas=5"
            + ",leaderPriorities.east=1,serviceAccount.create=true,serviceAccount.annotations.role=a,restore.from=s3://bucket/a";
    private static final String CREDENTIALS = "follow.caSecret=ca,follow.certSecret=cert,follow.user=copy,follow.passwordSecret=login";
    /// [#EVERYTHING] has a restore, which excludes these.
    private static final String COPY = "--set 'follow.urls={https://a:2379,https://b:2379}'," + CREDENTIALS;

    @BeforeAll
    static void requireHelm() {
        KubernetesTools.assumeInstalled("helm");
    }

    @Test
    void passesHelmLint() throws Exception {
        assertThat(shell("helm lint --strict $CHART; helm lint --strict $CHART " + EVERYTHING)).doesNotContain("WARNING");
        assertThat(shell("helm lint --strict $CHART " + COPY)).doesNotContain("WARNING");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas=0                                | replicas
            replicaCount=5                            | replicaCount
            tls.secret=a                              | set tls.rootSecret
            tls.secret=a,tls.certManager.enabled=true | remove tls.secret
            tls.enabled=false,tls.certManager.enabled=true | contradicts
            tls.enabled=false,tls.clients={app}       | uses clear text
            tls.certManager.enabled=true,tls.dnsNames={a} | uses tls.certManager
            tls.clients={App}                         | tls/clients
            tls.dnsNames={a:2379}                     | tls/dnsNames
            tls.enabled=no                            | tls/enabled
            backup.to=/var/backup                     | set backup.claim
            backup.to=/backup/../a,backup.claim=a     | set it to a path there
            restore.from=s3://a/b                     | no credentials
            backup.to=s3://a/b                        | no credentials
            backup.to=s3://                           | names no bucket
            leaderPriorities.east=high                | leaderPriorities/east
            leaderPriorities.east=2147483648          | leaderPriorities/east
            leaderPriorities.a*=1                     | a*
            restore.id=a/b                            | restore/id
            resources.limits.memory=256Mi             | 1Gi or more
            resources.limits.memory=0.3Gi             | 1Gi or more
            resources.limits.memory=268435456         | 1Gi or more
            resources.limits.memory=2048m             | 1Gi or more
            resources.limits.memory=2GB               | no quantity
            resources.requests.memory=4Gi             | exceeds the limit
            resources.limits.cpu=0.1                  | exceeds the limit
            persistence.size=16Mi                     | too small
            ports.metrics=2379                        | three different ports
            image.architecture=x86_64                 | amd64
            extraArgs={--data-dir=/x}                 | is not on the member
            restore.args={--data-dir=/x}              | would not find the restored data
            restore.id=a                              | names no backup
            backup.to=/backup,backup.claim=data-raftd-0 | name a separate claim
            extraArgs={--force-new-cluster}           | cluster of its own
            backup.to=s3://a,serviceAccount.create=true                                       | no credentials
            backup.to=s3://a,s3.credentialsSecret=k,s3.endpoint=minio:9000                    | no URL
            backup.to=s3://a,s3.credentialsSecret=k,s3.sseKmsKeyId=k                          | set s3.sse to aws:kms
            s3.sse=AES256                                                                     | applies only to an s3:// URL
            backup.to=/backup,backup.claim=a,backup.retention=week                            | no duration
            backup.to=/backup,backup.claim=a,extraVolumes[0].persistentVolumeClaim.claimName=a | never starts
            restore.from=/restore,restore.claim=a,extraArgs={--data-dir=/d}                   | would not find
            serviceAccount.annotations.role=a         | serviceAccount.create=true
            follow.url=http://a:1                     | url
            follow.password=a                         | password
            follow.urls={a:2379}                      | no client URL
            follow.urls={http://a}                    | no client URL
            follow.urls={http://a:65536}              | no client URL
            follow.urls={http://a:1/v3}               | no client URL
            follow.urls={http://raftd:2379}           | which is this release
            follow.urls={http://raftd-0.raftd-headless.db.svc.cluster.local:2379} -n db       | which is this release
            follow.user=a,follow.passwordSecret=b     | names no source
            follow.urls={http://a:1},follow.user=a    | set follow.passwordSecret
            follow.urls={http://a:1},follow.passwordSecret=a                                  | set follow.user
            follow.urls={http://a:1},follow.caSecret=a                                        | use https://
            follow.urls={http://a:1},follow.certSecret=a                                      | use https://
            follow.urls={http://a:1},restore.from=/restore,restore.claim=a                    | exclude each other
            follow.urls={http://a:1},replicas=1,extraArgs={--force-new-cluster}               | a copy does not start
            """)
    void rejectsValuesThatCannotWork(String values, String advice) throws Exception {
        Dist.Result result = tryShell("helm template raftd $CHART --set " + values);
        assertThat(result.status()).isNotZero();
        assertThat(result.err()).contains(advice);
    }

    /// With `--reuse-values` from an older chart, the new keys are missing.
    @ParameterizedTest
    @ValueSource(strings = {"", "--is-upgrade", "--set tls.enabled=true", "--set tls.enabled=null,tls.clients=null,tls.dnsNames=null"})
    void bothPortsDemandCertificatesThatNoManifestHolds(String flags) throws Exception {
        String render = "helm template raftd $CHART -n db " + flags;
        assertThat(shell(render)).isEqualTo(shell(render))
                .contains("--listen-client-urls=https://", "--listen-peer-urls=https://", "- --client-cert-auth", "--peer-client-cert-auth",
                        "--peer-cert-allowed-hostname=raftd-0.raftd-headless.db.svc.cluster.local", "chart, certificates")
                .doesNotContain("kind: Secret", "PRIVATE KEY", "cert-manager.io");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            tls.enabled=false                               | http
            tls.secret=a,tls.rootSecret=b                   | https
            tls.enabled=true,tls.certManager.enabled=true   | https
            """)
    void otherReleasesNeedNoJobAndNoRightsForCertificates(String values, String scheme) throws Exception {
        assertThat(shell("helm template raftd $CHART --set " + values))
                .contains("--listen-client-urls=" + scheme + "://", "--listen-peer-urls=" + scheme + "://")
                .doesNotContain("raftd-tls", "kind: Role", "raftd.dev/certificates");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            follow.urls={https://a:1}                                           | false
            follow.urls={https://a:1},tls.secret=a,tls.rootSecret=b             | false
            tls.enabled=false                                                   | false
            tls.clientAuth=false                                                | false
            follow.urls={https://a:1},tls.enabled=false                         | true
            follow.urls={https://a:1},tls.clientAuth=false                      | true
            follow.urls={https://a:1},tls.secret=a,tls.clientAuth=false         | true
            """)
    void onlyAChosenOpenPortLetsACopyDropItsSourcesProtection(String values, boolean isAccepted) throws Exception {
        assertThat(shell("helm template $CHART --set " + values).contains("--i-accept-plaintext")).isEqualTo(isAccepted);
    }

    @Test
    void onlyTheMembersGetTheOptionsForEncryption() throws Exception {
        String render = "helm template $CHART --set s3.credentialsSecret=keys,backup.to=s3://a,restore.from=s3://a,s3.sse=aws:kms,";
        assertThat(shell(render + "s3.sseKmsKeyId=alias/k")).containsOnlyOnce("--backup-s3-sse=aws:kms")
                .containsOnlyOnce("--backup-s3-sse-kms-key-id=alias/k");
    }

    @Test
    void onlyPodsThatUseS3GetItsKeys() throws Exception {
        String render = "helm template $CHART --set s3.credentialsSecret=keys,s3.caSecret=ca,";
        String members = " -s templates/statefulset.yaml";
        String restore = " -s templates/restore.yaml";
        assertThat(shell(render + "restore.from=s3://a" + members)).doesNotContain("AWS_").contains("items: [{key: ca.crt, path: ca.crt}]");
        assertThat(shell(render + "restore.from=s3://a" + restore)).contains("AWS_SECRET_ACCESS_KEY");
        assertThat(shell(render + "backup.to=s3://a,restore.claim=a,restore.from=/restore" + restore)).doesNotContain("AWS_");
        assertThat(shell(render + "backup.to=s3://a" + members)).contains("AWS_SECRET_ACCESS_KEY");
        assertThat(shell(render + "extraArgs={--backup-to=s3://a}" + members)).contains("AWS_SECRET_ACCESS_KEY");
    }

    @Test
    void membersUseTheRoleOfAServiceAccountInsteadOfKeys() throws Exception {
        String render = "helm template raftd $CHART --set tls.enabled=false,backup.to=s3://bucket/a,";
        assertThat(shell(render + "serviceAccount.create=true,serviceAccount.annotations.role=a"))
                .contains("kind: ServiceAccount", "role: a", "serviceAccountName: \"raftd\"").doesNotContain("AWS_ACCESS_KEY_ID");
        assertThat(shell(render + "serviceAccount.name=own")).contains("serviceAccountName: \"own\"")
                .doesNotContain("kind: ServiceAccount");
        assertThat(shell(render + "serviceAccount=null,s3.credentialsSecret=keys"))
                .doesNotContain("serviceAccountName", "kind: ServiceAccount");
    }

    @ParameterizedTest
    @ValueSource(strings = {"resources.limits.memory=768Mi,resources.requests.memory=512Mi",
            "resources.limits.memory=2e9,resources.limits.cpu=1", "resources.limits=null",
            "resources=null,restore.from=/restore,restore.claim=a", "backup.to=s3://a,extraEnv[0].name=AWS_ACCESS_KEY_ID",
            "backup.to=s3://a,backup.retention=1d12h,extraArgs={--backup-s3-credentials-file=/k}", "follow=null",
            "backup.to=s3://a,serviceAccount.create=true,serviceAccount.name=raftd",
            "backup.to=s3://a,extraEnv[0].name=AWS_CONTAINER_CREDENTIALS_FULL_URI",
            "'tls.dnsNames={a.example,*.b.example,10.0.0.1,fd00::1},tls.clients={a,root}'", "follow.urls={http://[::1]:2379/}",
            "follow.urls={http://release-name-raftd.other.svc:2379}"})
    void acceptsValuesThatWork(String values) throws Exception {
        assertThat(shell("helm template $CHART --set " + values)).contains("kind: StatefulSet").doesNotContain("Error");
    }

    /// Runs the container's command as the kubelet would, but with `raftd config check` in the place of the member.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            east  | 1000000 | false
            far.1 | -1      | false
            west  | 0       | false
            ''    | 0       | true
            """)
    void aMemberTakesThePriorityOfItsZone(String zone, String priority, boolean warns, @TempDir Path bin) throws Exception {
        JsonNode container = memberContainer("--set-json 'leaderPriorities={\"east\": 1000000, \"far.1\": -1}'");
        assertThat(zoneSources(container)).containsExactly("metadata.labels['topology.kubernetes.io/zone']");
        Path raftd = Files.writeString(bin.resolve("raftd"),
                "#!/bin/sh\nexec " + Dist.HOME.resolve("bin/raftd") + " config check \"$@\"\n");
        Files.setPosixFilePermissions(raftd, PosixFilePermissions.fromString("rwx------"));
        List<String> command = new ArrayList<>(List.of("env", "PATH=" + bin + ":" + System.getenv("PATH"), "ETCD_ZONE=" + zone));
        container.path("command").forEach(word -> command.add(word.asText()));
        command.add("--name=first");
        Dist.Result result = Dist.run("", command);
        assertThat(result.status()).as(result.err()).isZero();
        assertThat(result.out()).containsPattern("leader-priority\\W+?" + priority + "\\b").containsPattern("name\\W+first").contains(zone);
        assertThat(result.err().contains("leaderPriorities has no effect")).isEqualTo(warns);
    }

    @Test
    void aMemberHasAZoneWithoutAnyValueAndExtraEnvReplacesIt() throws Exception {
        JsonNode container = memberContainer("--set leaderPriorities=null");
        assertThat(container.path("command")).hasToString("[\"raftd\",\"etcd\"]");
        assertThat(zoneSources(container)).hasSize(1);
        assertThat(zoneSources(memberContainer("--set extraEnv[0].name=ETCD_ZONE,extraEnv[0].valueFrom.fieldRef.fieldPath=spec.nodeName")))
                .containsExactly("spec.nodeName");
    }

    private static JsonNode memberContainer(String flags) throws IOException, InterruptedException {
        Object statefulSet = new Yaml().load(shell("helm template $CHART -s templates/statefulset.yaml " + flags));
        return Member.JSON.valueToTree(statefulSet).at("/spec/template/spec/containers/0");
    }

    private static List<String> zoneSources(JsonNode container) {
        return container.path("env").valueStream().filter(variable -> variable.path("name").asText().equals("ETCD_ZONE"))
                .map(variable -> variable.at("/valueFrom/fieldRef/fieldPath").asText()).toList();
    }

    @Test
    void aRestoreLeavesThePodsOfTheMembersAsTheyAre() throws Exception {
        String render = "helm template $CHART -s templates/statefulset.yaml --set backup.claim=a,backup.to=/backup";
        assertThat(shell(render + ",restore.id=1,restore.claim=a,restore.from=/restore")).isEqualTo(shell(render));
    }

    /// A record with that name could be a leftover from the time before Argo CD took over.
    @Test
    void renderedHooksDoNotDependOnARecordOfHelm() throws Exception {
        assertThat(shell("helm template $CHART " + EVERYTHING + "; helm template $CHART --is-upgrade " + EVERYTHING))
                .doesNotContain("sh.helm.release", "pre-delete");
    }

    @Test
    void aCopyReadsItsCredentialsFromFilesOfSecrets() throws Exception {
        assertThat(shell("helm template $CHART -s templates/statefulset.yaml " + COPY))
                .contains("--follow=https://a:2379,https://b:2379", "--follow-trusted-ca-file=/etc/raftd/follow/ca.crt",
                        "--follow-cert-file=/etc/raftd/follow/tls.crt", "--follow-key-file=/etc/raftd/follow/tls.key", "--follow-user=copy",
                        "--follow-password-file=/etc/raftd/follow/password", "mountPath: /etc/raftd/follow")
                .containsSubsequence("name: \"ca\"", "key: ca.crt", "name: \"cert\"", "key: tls.crt", "key: tls.key", "name: \"login\"",
                        "key: password");
        assertThat(shell("helm template $CHART --set follow.urls={http://a:1}")).contains("--follow=http://a:1")
                .doesNotContain("--follow-", "/etc/raftd/follow", "projected");
    }

    @Test
    void theRefusalOfALoginInAUrlOmitsThePassword() throws Exception {
        Dist.Result result = tryShell("helm template $CHART --set follow.urls={https://root:hidden@a:2379}");
        assertThat(result.status()).isNotZero();
        assertThat(result.out() + result.err()).contains("follow.passwordSecret").doesNotContain("hidden");
    }

    /// The source's secrets may be gone after a promotion.
    @Test
    void anUpgradeThatClearsTheUrlsLeavesNothingOfTheSource() throws Exception {
        String render = "helm template $CHART --is-upgrade";
        assertThat(shell(render + " --set " + CREDENTIALS)).isEqualTo(shell(render)).doesNotContain("--follow", "pre-follow");
    }

    @Test
    void theNotesOfACopyWithALoginAskForTheRootPassword() throws Exception {
        String install = "helm install raftd $CHART --dry-run=client " + COPY + ",tls.enabled=false";
        assertThat(shell(install)).contains("read-only copy of https://a:2379,https://b:2379", "Set auth.rootPasswordSecret");
        assertThat(shell(install + ",auth.rootPasswordSecret=root")).doesNotContain("Set auth.rootPasswordSecret");
        assertThat(shell(install + ",tls.enabled=true")).doesNotContain("Set auth.rootPasswordSecret");
    }

    /// Helm stores the number as a float. Another spelling in the next upgrade would run the restore again.
    @Test
    void aNumericRestoreIdKeepsItsSpelling() throws Exception {
        for (String flag : List.of("--set", "--set-json", "--set-string")) {
            assertThat(shell("helm template $CHART --set restore.claim=a,restore.from=/restore " + flag + " restore.id=20261230"))
                    .contains("id: \"20261230\"");
        }
    }

    @Test
    void allPodsSelectTheArchitectureOfTheImage() throws Exception {
        String count = "helm template $CHART --set restore.claim=a,restore.from=/restore,%s | grep -c 'kubernetes.io/arch\\W*arm64'";
        assertThat(shell(count.formatted("image.architecture=arm64"))).isEqualTo("6\n");
        assertThat(shell(count.formatted("'nodeSelector.kubernetes\\.io/arch=arm64'"))).isEqualTo("6\n");
        assertThat(shell("helm template $CHART --set image.architecture=")).doesNotContain("nodeSelector");
    }

    private static String shell(String commands) throws IOException, InterruptedException {
        Dist.Result result = tryShell(commands);
        assertThat(result.status()).as("%s: %s", commands, result).isZero();
        return result.out();
    }

    private static Dist.Result tryShell(String commands) throws IOException, InterruptedException {
        return Dist.run("",
                List.of("env", "CHART=" + KubernetesTools.TOP.resolve("raftd/dist/chart/raftd"), "bash", "-eo", "pipefail", "-c",
                        commands));
    }
}
