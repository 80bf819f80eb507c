package dev.raftd.it.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Paths;
import dev.raftd.it.Dist;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The members of a copy whose source uses TLS.
@Tag("soak-etcd")
final class CopyProtectionIT extends CopySiteFixture {
    private static final int USAGE = 64;
    private static final String WAIVER = "--i-accept-plaintext";

    private SourceCertificates certificates;
    private String tlsUrl;

    @BeforeEach
    void createCertificates() throws IOException {
        certificates = new SourceCertificates(site.newPath("tls"));
        tlsUrl = "https://127.0.0.1:" + Dist.freePorts(1).getFirst();
    }

    private static String refusal(StoreProcess member, String... flags) throws IOException {
        member.launch(flags);
        member.await("the exit", () -> !member.isRunning());
        assertThat(member.member().exitStatus()).as(member.member().output()).isEqualTo(USAGE);
        return member.member().output();
    }

    private List<String> follow() throws IOException {
        return List.of(CopySite.flags(certificates.client("copy"), certificates.trust(), "--follow=" + tlsUrl));
    }

    @Test
    void noMemberServesInClearTextUnlessItIsToldToOrTheCopyIsPromoted() throws Exception {
        StoreProcess etcd = certificates.startEtcd(site, tlsUrl);
        etcd.put("secret", "1");
        StoreProcess first = site.create(CopySite.Launcher.RAFTD_ETCD, 1);
        assertThat(refusal(first, CopySite.flags(follow()))).contains("demands client certificates", first.url(), first.peerUrl(), WAIVER);
        assertThat(first.dataDir()).doesNotExist();

        StoreProcess copy = site.create(CopySite.Launcher.RAFTD_START, 1).start(CopySite.flags(follow(), WAIVER));
        assertThat(copy.get("secret")).isEqualTo("1");
        copy.kill();
        assertThat(refusal(copy, CopySite.flags(follow()))).contains("demands client certificates");
        assertThat(refusal(copy)).contains("may demand client certificates");
        copy.start(CopySite.flags(follow(), WAIVER));

        StoreProcess joiner = site.create(CopySite.Launcher.RAFTD_START, 2);
        copy.raftctl("members", "add", "--yes", "2=" + joiner.peerUrl());
        assertThat(refusal(joiner, "--join=" + copy.peerUrl())).contains("may demand client certificates");

        etcd.kill();
        assertThat(copy.member().post(Paths.FOLLOW_PROMOTE, "").statusCode()).isEqualTo(200);
        copy.member().stop();
        assertThat(copy.start(CopySite.flags(follow())).get("secret")).isEqualTo("1");
        StoreProcess later = site.create(CopySite.Launcher.RAFTD_START, 3);
        copy.raftctl("members", "add", "--yes", "3=" + later.peerUrl());
        later.start("--join=" + copy.peerUrl());
        assertThat(later.follow().state()).isEqualTo("promoted");
    }

    /// The flags of a member with TLS on both ports. In `raftd etcd`, they replace the earlier URLs.
    private List<String> securePorts(StoreProcess member, boolean demandsCertificates) throws IOException {
        String url = member.url().replace("http:", "https:");
        String peerUrl = member.peerUrl().replace("http:", "https:");
        List<String> flags = new ArrayList<>(List.of("--listen-client-urls=" + url, "--advertise-client-urls=" + url,
                "--listen-peer-urls=" + peerUrl, "--initial-advertise-peer-urls=" + peerUrl));
        flags.addAll(certificates.server("--", demandsCertificates));
        flags.addAll(certificates.server("--peer-", demandsCertificates));
        return flags;
    }

    private static void assertServes(StoreProcess member, List<String> ports, List<String> follow) throws IOException {
        member.start(CopySite.flags(ports, follow.toArray(String[]::new))).kill();
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLS1.2", "TLS1.3"})
    void aMemberWithoutItsCertificateForTheSourceStillHasToDemandOne(String version) throws Exception {
        certificates.startEtcd(site, tlsUrl, "--tls-max-version=" + version);
        StoreProcess copy = site.create(CopySite.Launcher.RAFTD_ETCD, 1);
        assertServes(copy, securePorts(copy, true), follow());
        assertThat(refusal(copy, CopySite.flags(securePorts(copy, false), certificates.trust(), "--follow=" + tlsUrl)))
                .contains("demands client certificates", "client port demands no certificate");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tlsIsEnoughForASourceThatDemandsNoCertificate(boolean isSourceRaftd) throws Exception {
        StoreProcess source = site.create(isSourceRaftd ? CopySite.Launcher.RAFTD_ETCD : CopySite.Launcher.ETCD, 1);
        source.start(CopySite.flags(certificates.server("--", false), "--listen-client-urls=" + source.url() + "," + tlsUrl));
        StoreProcess copy = site.create(CopySite.Launcher.RAFTD_ETCD, 1);
        List<String> follow = List.of(certificates.trust(), "--follow=" + tlsUrl);
        assertThat(refusal(copy, CopySite.flags(follow))).contains("uses TLS, but");
        assertServes(copy, securePorts(copy, false), follow);
        source.kill();
        assertServes(copy, securePorts(copy, false), follow);
    }
}
