package dev.raftd.it.follow;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.raftd.it.Dist;
import dev.raftd.it.grpc.Method;
import dev.raftd.server.protocol.etcd.EtcdApi;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The first start of a copy. The cases share an etcd that has users, and a second URL that requires a client certificate.
@Tag("soak-etcd")
final class CopyStartIT {
    private static final int USAGE = 64;
    private static final int UNAVAILABLE = 69;
    private static final int OTHER_IDENTITY = 76;
    /// The copies of these cases serve clear text.
    private static final String WAIVER = "--i-accept-plaintext";
    private static final String CLIENT_URLS = "check that --follow lists the client URLs of the source";
    private static final String GRANT_ROOT = "; a copy reads everything, so grant that user the role root: "
            + "etcdctl user grant-role USER root";
    private static final String NOT_A_COPY = " holds the data of a cluster that is not a copy; use an empty --data-dir for a new copy; "
            + "without --follow, this data accepts writes, so run it only if it is unrelated to the source, or the source is stopped for good";

    @TempDir
    private static Path dir;
    private static CopySite site;
    private static SourceCertificates certificates;
    private static StoreProcess etcd;
    private static String tlsUrl;
    private static List<String> root;

    @BeforeAll
    static void startTheSource() throws Exception {
        site = new CopySite(dir);
        CopySite.assumeEtcd();
        certificates = new SourceCertificates(site.newPath("tls"));
        tlsUrl = "https://127.0.0.1:" + Dist.freePorts(1).getFirst();
        etcd = certificates.startEtcd(site, tlsUrl, "--auth-token-ttl=3600");
        etcd.put("a", "1");
        for (String words : List.of("user add root:secret", "user grant-role root root", "user add reader:secret", "role add all",
                "role grant-permission all --from-key read ", "user grant-role reader all", "auth enable")) {
            etcd.etcdctl(words.split(" ", -1));
        }
        etcd.logIn("root", "secret");
        root = site.login("root", "secret");
    }

    @AfterAll
    static void stop() {
        site.close();
    }

    /// Returns all that the process has printed.
    private static String failedStart(StoreProcess copy, int status, String... flags) throws IOException {
        copy.launch(flags);
        copy.member().awaitStartOrExit();
        String output = copy.member().output();
        assertThat(copy.member().exitStatus()).as(output).isEqualTo(status);
        return output;
    }

    private static boolean isNoInfo(String line) {
        return !line.contains(" INFO ") && !line.startsWith("{\"level\":\"info\"");
    }

    /// Returns the only line of a failed first start, which must not create the data directory.
    private static String refusal(int status, String... flags) throws IOException {
        StoreProcess copy = site.create(CopySite.Launcher.RAFTD_START, 1);
        String output = failedStart(copy, status, CopySite.flags(List.of(flags), WAIVER));
        assertThat(copy.dataDir()).doesNotExist();
        assertThat(output).hasLineCount(1);
        return output.strip();
    }

    @Test
    void aUrlWithoutAServerIsRefused() throws Exception {
        String url = "http://127.0.0.1:" + Dist.freePorts(1).getFirst();
        assertThat(refusal(UNAVAILABLE, CopySite.flags(root, "--follow=" + etcd.url() + "," + url)))
                .endsWith("--follow: " + url + " accepts no connection; " + CLIENT_URLS + ", and that it runs and can be reached");
    }

    @Test
    void theUrlOfAWebServerIsRefused() throws Exception {
        HttpServer web = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        web.start();
        try {
            String url = "http://127.0.0.1:" + web.getAddress().getPort();
            assertThat(refusal(UNAVAILABLE, "--follow=" + url)).contains("--follow: " + url + " does not ", CLIENT_URLS);
        } finally {
            web.stop(0);
        }
    }

    @Test
    void httpsForASourceWithoutTlsIsRefused() throws Exception {
        String url = etcd.url().replace("http:", "https:");
        assertThat(refusal(UNAVAILABLE, "--follow=" + url, certificates.trust())).contains("--follow: " + url + " ", "with http://");
    }

    @Test
    void httpForASourceWithTlsIsRefused() throws Exception {
        String url = tlsUrl.replace("https:", "http:");
        assertThat(refusal(UNAVAILABLE, "--follow=" + url)).contains("--follow: " + url + " does not complete a gRPC call")
                .endsWith(CLIENT_URLS + ", with https:// if it uses TLS");
    }

    @Test
    void theUrlsOfTwoClustersAreRefused() throws Exception {
        StoreProcess other = site.etcd();
        assertThat(refusal(UNAVAILABLE, CopySite.flags(root, CopySite.follow(etcd, other))))
                .containsPattern("--follow: " + other.url() + " belongs to cluster \\w+, but the source is \\w+; ")
                .endsWith("list only members of the source in --follow");
        other.kill();
    }

    @Test
    void aSourceWithAnUnknownCaIsRefused() throws Exception {
        String otherCa = new SourceCertificates(site.newPath("other")).trust();
        for (List<String> trust : List.of(List.<String>of(), List.of(otherCa))) {
            assertThat(refusal(UNAVAILABLE, CopySite.flags(trust, "--follow=" + tlsUrl))).contains(tlsUrl + " cannot be trusted: ")
                    .containsOnlyOnce("; ")
                    .endsWith("; name the source's CA with --follow-trusted-ca-file");
        }
    }

    @Test
    void aMissingClientCertificateIsReported() throws Exception {
        assertThat(refusal(UNAVAILABLE, "--follow=" + tlsUrl, certificates.trust())).contains("--follow: " + tlsUrl + " ")
                .endsWith("; add --follow-cert-file and --follow-key-file if the source requires a client certificate");
    }

    @Test
    void aClientCertificateOfAnotherCaIsReported() throws Exception {
        List<String> foreign = new SourceCertificates(site.newPath("other")).client("root");
        assertThat(refusal(UNAVAILABLE, CopySite.flags(foreign, "--follow=" + tlsUrl, certificates.trust())))
                .contains("--follow: " + tlsUrl + " ")
                .endsWith("; --follow-cert-file must be a client certificate that the source's --trusted-ca-file accepts");
    }

    @Test
    void aWrongPasswordIsReported() throws Exception {
        assertThat(refusal(UNAVAILABLE, CopySite.flags(site.login("root", "mistyped"), CopySite.follow(etcd))))
                .endsWith(etcd.url() + " rejects the user or the password; correct --follow-user and --follow-password-file")
                .doesNotContain("mistyped");
    }

    @Test
    void aMissingLoginIsReported() throws Exception {
        assertThat(refusal(UNAVAILABLE, CopySite.follow(etcd))).endsWith(etcd.url() + " needs a login; "
                + "start each member with --follow-user and --follow-password-file, or a certificate, of a user with the role root");
    }

    @Test
    void aUserWithoutTheRoleRootIsRefused() throws Exception {
        assertThat(refusal(UNAVAILABLE, CopySite.flags(site.login("reader", "secret"), CopySite.follow(etcd))))
                .endsWith(etcd.url() + " denies access to --follow-user" + GRANT_ROOT);
        assertThat(refusal(UNAVAILABLE, CopySite.flags(certificates.client("reader"), "--follow=" + tlsUrl, certificates.trust())))
                .endsWith(tlsUrl + " denies access to the common name of --follow-cert-file" + GRANT_ROOT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.4.23", "3.5.15", "3.8.0"})
    void anUnsupportedVersionIsRefused(String version) throws Exception {
        ServerServiceDefinition status = ServerServiceDefinition.builder("etcdserverpb.Maintenance")
                .addMethod(Method.STATUS.descriptor, ServerCalls.asyncUnaryCall((_, responses) -> {
                    responses.onNext(EtcdApi.StatusResponse.newBuilder().setVersion(version).build());
                    responses.onCompleted();
                })).build();
        Server fake = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).addService(status).build()
                .start();
        try {
            String url = "http://127.0.0.1:" + fake.getPort();
            assertThat(refusal(UNAVAILABLE, "--follow=" + url)).endsWith(url + " runs etcd " + version + "; a copy needs 3.4.36, 3.5.18 or "
                    + "a later release, up to 3.7; upgrade the source, or move a snapshot with 'raftd restore'");
        } finally {
            fake.shutdownNow();
        }
    }

    @Test
    void threeListedMembersNeedSelfRepair() throws Exception {
        StoreProcess copy = site.create(CopySite.Launcher.RAFTD_START, 1);
        List<Integer> ports = Dist.freePorts(2);
        String peers = "--peers=1=" + copy.peerUrl() + ",2=http://127.0.0.1:" + ports.get(0) + ",3=http://127.0.0.1:" + ports.get(1);
        assertThat(failedStart(copy, USAGE, CopySite.flags(root, CopySite.follow(etcd), peers))).hasLineCount(1)
                .contains("--follow: one member imports the source, but 3 are listed; add --self-repair on all of them");
        assertThat(copy.dataDir()).doesNotExist();
    }

    /// Each file with its size and its time of modification.
    private static List<String> listing(Path directory) throws IOException {
        List<String> lines = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                lines.add(directory.relativize(file) + " " + Files.size(file) + " " + Files.getLastModifiedTime(file));
            }
        }
        return lines;
    }

    @Test
    void theDataOfAnotherClusterIsRefusedAndKept() throws Exception {
        StoreProcess raftd = site.raftd();
        raftd.put("own", "1");
        StoreProcess.KeysHash hash = raftd.hash();
        raftd.member().stop();
        List<String> before = listing(raftd.dataDir());
        assertThat(failedStart(raftd, OTHER_IDENTITY, CopySite.flags(root, CopySite.follow(etcd))).lines()
                .filter(CopyStartIT::isNoInfo))
                .containsExactly("raftd: other_members: --follow: " + raftd.dataDir() + NOT_A_COPY);
        assertThat(listing(raftd.dataDir())).isEqualTo(before);
        assertThat(raftd.start().hash()).isEqualTo(hash);
        raftd.put("own", "2");
        raftd.kill();
    }

    @ParameterizedTest
    @EnumSource(names = {"RAFTD_START", "RAFTD_ETCD"})
    void theDirectoryOfAnEtcdIsRefusedWithoutAdviceToStopIt(CopySite.Launcher launcher) throws Exception {
        StoreProcess stopped = site.etcd();
        stopped.kill();
        StoreProcess copy = site.create(launcher, 1);
        Files.move(stopped.dataDir(), copy.dataDir());
        List<String> before = listing(copy.dataDir());
        assertThat(failedStart(copy, OTHER_IDENTITY, CopySite.flags(root, CopySite.follow(etcd))).lines()
                .filter(CopyStartIT::isNoInfo))
                .containsExactly("raftd: etcd_data: --follow: " + copy.dataDir() + " holds data of etcd; nothing was changed; a copy needs "
                        + "its own directory, so use an empty --data-dir");
        assertThat(listing(copy.dataDir())).isEqualTo(before);
    }

    private static void assertFollows(StoreProcess copy) throws IOException, InterruptedException {
        copy.logIn("root", "secret");
        etcd.put("a", copy.url());
        copy.assertBecomesVerifiedCopyOf(etcd);
        copy.kill();
    }

    @ParameterizedTest
    @EnumSource(names = {"RAFTD_START", "RAFTD_ETCD"})
    void theClientCertificateOfRootIsEnough(CopySite.Launcher launcher) throws Exception {
        String[] flags = CopySite.flags(certificates.client("root"), "--follow=" + tlsUrl, certificates.trust(), WAIVER);
        assertFollows(site.create(launcher, 1).start(flags));
    }

    @ParameterizedTest
    @EnumSource(names = {"RAFTD_START", "RAFTD_ETCD"})
    void aLoginOverridesTheNameInTheClientCertificate(CopySite.Launcher launcher) throws Exception {
        List<String> both = Stream.concat(certificates.client("reader").stream(), root.stream()).toList();
        StoreProcess copy = site.create(launcher, 1).start(CopySite.flags(both, "--follow=" + tlsUrl, certificates.trust(), WAIVER));
        assertFollows(copy);
        assertThat(copy.member().output()).doesNotContain("secret");
    }
}
