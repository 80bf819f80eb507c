package dev.raftd.ctl.command.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.client.UsageSamples;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.session.ExitCode;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TopCommandTest {
    private final FakeMember member = new FakeMember();

    @BeforeEach
    void serve() {
        member.on("GET /v1/status", Samples.status(1, 1, 120, 118));
        member.on("GET /v1/members", Samples.members(Samples.member(1, member.url(), true)));
    }

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void suggestsAlternativesWithoutATerminal() {
        Run run = Ctl.at(member.url()).run("top");
        assertThat(run.status()).isEqualTo(ExitCode.USAGE);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).isEqualTo("raftctl: no_terminal: 'top' needs a terminal with cursor control; "
                + "use 'raftctl top --once' or 'raftctl status'\n");
    }

    @Test
    void oncePrintsPlainText() {
        Run run = Ctl.at(member.url()).run("top", "--once", "--interval", "100ms", "--ascii");
        assertThat(run.status()).as(run.err()).isZero();
        assertThat(run.out()).startsWith(" 1 member, leader 1, term 3  0 writes/s").contains("\n   1 Leader ", "LOG", "PEER")
                .matches("[\\n -~]*");
        assertThat(run.out().lines()).allMatch(line -> line.length() <= 80).noneMatch(line -> line.contains("q quit"));
    }

    @Test
    void reportsAnUnreachableClusterBeforeSwitchingScreens() {
        Run run = Ctl.at(FakeMember.closedUrl()).onTerminal().run("top");
        assertThat(run.status()).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(run.err()).startsWith("raftctl: unreachable: ");
    }

    @Test
    void jsonHasAllViewsAndSaysWhichOnesFailed() {
        member.on("GET /v1/clients", UsageSamples.clients());
        Run run = Ctl.at(member.url()).patient().run("top", "-o", "json");
        assertThat(run.status()).as(run.err()).isZero();
        assertThat(run.out()).startsWith("{\"members\":[{\"id\":1,\"status\":").hasLineCount(1)
                .contains(",\"clients\":" + FakeMember.json(UsageSamples.clients()) + ",\"errors\":{\"space\":{");
    }

    @Test
    void jsonOfOneViewFailsWithItsRequest() {
        member.on("GET /v1/space", UsageSamples.space("jobs/"));
        Ctl ctl = Ctl.at(member.url()).patient();
        assertThat(ctl.run("top", "--view", "space", "-o", "json").out())
                .isEqualTo("{\"space\":" + FakeMember.json(UsageSamples.space("jobs/")) + "}\n");
        assertThat(ctl.run("top", "--view", "clients", "-o", "json").status()).isEqualTo(ExitCode.REFUSED);
    }

    @Test
    void oncePrintsTheSelectedView() {
        member.on("GET /v1/clients", UsageSamples.clients());
        Run run = Ctl.at(member.url()).patient().run("top", "--once", "--view", "prefixes");
        assertThat(run.out()).contains("\n PREFIX ", "\n /registry/pods/web/ ");
        assertThat(run.out().lines()).allMatch(line -> line.length() <= 80);
    }

    @Test
    void rejectsAnIntervalThatIsTooShort() {
        Run run = Ctl.at(member.url()).run("top", "--interval", "10ms");
        assertThat(run.status()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("--interval must be at least 100ms");
    }

    @Test
    void doesNotRunInAScript() {
        Run run = Ctl.at(member.url()).input("top\n").run("shell");
        assertThat(run.status()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).startsWith("raftctl: no_terminal: ");
    }

    @Test
    void onceFollowsTheLocale() {
        String[] words = {"top", "--once", "--interval", "100ms"};
        assertThat(Ctl.at(member.url()).environment(Map.of("LANG", "C")).run(words).out()).matches("[\\n -~]+");
        assertThat(Ctl.at(member.url()).environment(Map.of("LANG", "C.UTF-8")).run(words).out()).containsPattern("[^\\n -~]");
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void aSingleFrameWaitsForASlowMember() {
        try (FakeMember slow = new FakeMember()) {
            slow.on("GET /v1/members", Samples.members(Samples.member(1, slow.url(), true)))
                    .slow("GET /v1/status", Duration.ofMillis(1_500), Samples.status(1, 1, 122, 122));
            Run run = Ctl.at(slow.url()).realDeadlines().patient().run("top", "--view", "members", "-o", "json");
            assertThat(run.out()).contains("StateLeader").doesNotContain("no answer");
        }
    }

    @Test
    void theLagIsUnknownWithoutTheLeader() {
        try (FakeMember follower = new FakeMember()) {
            follower.on("GET /v1/members", Samples.members(Samples.member(2, follower.url(), false)))
                    .on("GET /v1/status", Samples.status(2, 1, 122, 100));
            assertThat(Ctl.at(follower.url()).run("top", "--once", "--interval", "100ms", "--ascii").out())
                    .containsPattern("\n +2 Follower +3 +- ");
        }
    }
}
