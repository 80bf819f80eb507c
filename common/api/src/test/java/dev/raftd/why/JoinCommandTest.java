package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.BackupStatus;
import dev.raftd.api.Member;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class JoinCommandTest {
    private final EvidenceBuilder leader = new EvidenceBuilder(1);

    @BeforeEach
    void useDefaults() {
        leader.quotaBytes = 8L << 30;
        useSchemes("https", "https");
    }

    private void useSchemes(String peers, String clients) {
        leader.eachMember = m -> new Member(m.id(), peers + "://h" + m.id() + ":2380", clients + "://h" + m.id() + ":2379", false,
                m.leader(), null, null, List.of());
    }

    private JoinCommand command(String peerUrl) {
        return JoinCommand.of(4, peerUrl, leader.evidence());
    }

    @Test
    void defaultsAreLeftOutAndFilesAreNamed() {
        leader.quotaBytes = 31_526_391_808L / 6;
        JoinCommand command = command("https://h4:2380");
        assertThat(command.line())
                .isEqualTo("raftd start --id 4 --join https://h1:2380 --listen-peer https://h4:2380 --listen-client https://h4:2379");
        assertThat(command.missing()).contains("--data-dir", "--cert-file", "--peer-cert-file");
    }

    @Test
    void reportedSettingsAreCarriedOver() {
        leader.tickMillis = 250;
        leader.quotaBytes = 20L << 30;
        leader.backup = BackupStatus.standby("/mnt/my backup");
        assertThat(command("https://h4:2380").line())
                .endsWith(" --heartbeat 250ms --election 2500ms --quota 21474836480B --backup-to '/mnt/my backup'");
        leader.backup = BackupStatus.standby("s3://bucket/a");
        assertThat(command("https://h4:2380").missing()).contains("--backup-s3-");
        leader.loopAnswers = false;
        assertThat(command("https://h4:2380").missing()).contains("--backup-to", "--quota");
    }

    @Test
    void aSuccessorAtTheSameUrlKeepsTheClientUrlAndJoinsAnotherMember() {
        assertThat(command("https://h1:2380").line())
                .endsWith("--join https://h2:2380 --listen-peer https://h1:2380 --listen-client https://h1:2379");
    }

    @Test
    void plaintextIsAcceptedOnlyWhereTheOthersAcceptIt() {
        assertThat(command("http://h4:2380").line()).endsWith("--listen-client https://h4:2379");
        assertThat(command("http://h4:2380").missing()).contains("--i-accept-plaintext");
        useSchemes("http", "http");
        assertThat(command("http://h4:2380").line()).endsWith("--i-accept-plaintext");
        assertThat(command("http://127.0.0.1:2380").line()).doesNotContain("plaintext");
    }

    @Test
    void theIdsOfRepairedMembersDoNotChangeTheCommand() {
        leader.eachMember = m -> new Member(m.id() << 50, m.peerUrl(), m.clientUrl(), false, m.leader(), null, "member-" + m.id(), null);
        assertThat(command("http://h4:2380").line()).startsWith("raftd start ");
    }

    @Test
    void membersWithIdsFromTheirNamesGetEtcdsCommand() {
        leader.quotaBytes = 2L << 30;
        leader.eachMember = m -> new Member(m.id() << 50, m.peerUrl(), m.clientUrl(), false, m.leader(), null, "m" + m.id(), null);
        assertThat(command("http://h4:2380").line()).startsWith("raftd etcd --id 4 ").endsWith(" --quota-backend-bytes 2147483648");
    }
}
