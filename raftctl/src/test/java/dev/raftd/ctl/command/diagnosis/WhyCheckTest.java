package dev.raftd.ctl.command.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Alarm;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Member;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.session.ExitCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WhyCheckTest {
    private static final String HEALTHY = "{\"health\":\"true\",\"reason\":\"\"}";
    private static final String FENCED = "{\"health\":\"false\",\"reason\":\"ALARM CORRUPT\"}";

    private final FakeMember one = new FakeMember();
    private final FakeMember two = new FakeMember();

    @AfterEach
    void close() {
        one.close();
        two.close();
    }

    /// The newest entry is in flight, and the learner is up to date.
    private Ctl cluster(Alarm... alarms) {
        one.text("GET /health", 200, "application/json", HEALTHY);
        two.text("GET /health", 200, "application/json", HEALTHY);
        return withoutHealth(alarms);
    }

    private Ctl withoutHealth(Alarm... alarms) {
        Member[] members = {Samples.member(1, one.url(), true), Samples.member(2, two.url(), false)};
        String leader = FakeMember.json(Samples.evidence(Samples.status(1, 1, 120, 120, alarms), members));
        one.text("GET /v1/why", 200, "application/json", leader.replace("\"learners\":[3]", "\"learners\":[]"));
        two.on("GET /v1/why", Samples.evidence(Samples.status(2, 1, 120, 100), members));
        return Ctl.at(one.url(), two.url()).patient();
    }

    @Test
    void aBusyClusterIsOk() {
        assertThat(cluster().run("why", "--check")).isEqualTo(new Run(0, "OK: healthy: nothing is wrong\n", ""));
    }

    @Test
    void aWarningCannotAddPerformanceData() {
        Run run = cluster(new Alarm("odd", "a|b=1\nOK", "look", null, null)).run("why", "--check");
        assertThat(run.status()).isEqualTo(1);
        assertThat(run.out()).startsWith("WARNING: alarm: odd: a\\x7cb=1\\nOK\nnext: look\n");
    }

    @Test
    void aFullStoreIsCriticalOnlyWithTheOption() {
        Ctl ctl = cluster(new Alarm("store_full", "the store is full", "delete keys", null, null));
        Run run = ctl.run("why", "--check");
        assertThat(run.status()).isEqualTo(2);
        assertThat(run.out()).startsWith("CRITICAL: store_full: the store is full");
        Run json = ctl.run("why", "--check", "-o", "json");
        assertThat(json.status()).isEqualTo(2);
        assertThat(json.out()).startsWith("{\"status\":\"CRITICAL\",\"code\":\"store_full\",").contains("\"diagnosis\":{");
        assertThat(ctl.run("why").status()).isZero();
    }

    @Test
    void aClusterThatIsDownIsCritical() {
        Run run = Ctl.at(FakeMember.closedUrl()).run("why", "--check");
        assertThat(run.status()).isEqualTo(2);
        assertThat(run.out()).startsWith("CRITICAL: unreachable: no endpoint answered: ");
    }

    @Test
    @Tag("full")
    @Tag("soak-deadlines")
    void aClusterWithoutEvidenceIsCriticalOnlyIfReadsFailToo() {
        one.stall("GET /v1/why").text("GET /health", 200, "application/json", HEALTHY);
        two.stall("GET /v1/why").stall("GET /health");
        Run slow = Ctl.at(two.url(), one.url()).realDeadlines().run("why", "--check", "--timeout", "4s");
        assertThat(slow.out()).startsWith("WARNING: slow: the cluster serves reads, but ");
        assertThat(slow.status()).isEqualTo(1);
        Run frozen = Ctl.at(two.url()).realDeadlines().run("why", "--check", "--timeout", "2s");
        assertThat(frozen.out()).startsWith("CRITICAL: unreachable: no endpoint answered: ");
    }

    @Test
    void aRejectedLoginIsUnknown() {
        one.refuse("GET /v1/why", ErrorCode.UNAUTHENTICATED, null);
        Run run = Ctl.at(one.url()).patient().run("why", "--check");
        assertThat(run.status()).isEqualTo(3);
        assertThat(run.out()).startsWith("UNKNOWN: unauthenticated: ");
    }

    @Test
    void aWrongCommandLineIsUnknown() {
        assertThat(Ctl.alone().run("why", "--check", "--follow").status()).isEqualTo(3);
        assertThat(Ctl.alone().run("why", "--check", "--nonsense").status()).isEqualTo(3);
        assertThat(Ctl.alone().run("why", "--nonsense").status()).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void aMemberThatFailsHealthWithoutAnyEvidenceIsNotOk() {
        Ctl ctl = withoutHealth();
        one.text("GET /health", 200, "application/json", HEALTHY);
        one.text("GET /health", 503, "application/json", FENCED);
        two.text("GET /health", 503, "application/json", FENCED);
        assertThat(ctl.run("why", "--check").out()).startsWith("WARNING: unhealthy: ").contains("fails /health: ALARM CORRUPT");
        assertThat(ctl.run("why", "--check").status()).isEqualTo(2);
    }
}
