package dev.raftd.ctl.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Member;
import dev.raftd.api.Problem;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A member that was started with etcd's flags.
class NamedMembersTest {
    private static final long ID = 8_211_223_344_556_677_889L;

    private final FakeMember member = new FakeMember();

    @BeforeEach
    void serve() {
        member.on("GET /v1/status", Samples.status(ID, ID, 120, 118));
        member.on("GET /v1/members",
                Samples.members(new Member(ID, "http://peer:1", member.url(), false, true, null, "infra1", List.of())));
    }

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void topShowsNamesOnlyOnATerminal() {
        String[] top = {"top", "--once", "--interval", "100ms"};
        assertThat(Ctl.at(member.url()).onScreen().run(top).out()).contains("leader infra1,", "\n infra1 Leader").doesNotContain("6677889");
        assertThat(Ctl.at(member.url()).run(top).out()).contains("6677889 Leader").doesNotContain("infra1");
    }

    @Test
    void anErrorShowsNamesOnlyOnAScreenAndKeepsKeys() {
        Problem problem = Problem.of(400, "invalid_argument", "member " + ID + " rejects \"" + ID + "\"", null, "wait");
        member.text("GET /v1/kv/k", 400, "application/problem+json", FakeMember.json(problem));
        assertThat(Ctl.at(member.url()).onScreen().run("get", "k").err())
                .isEqualTo("raftctl: invalid_argument: member infra1 rejects \"" + ID + "\"; wait\n");
        assertThat(Ctl.at(member.url()).run("get", "k").err()).contains("member " + ID);
        assertThat(Ctl.at(member.url()).onScreen().run("get", "k", "-o", "json").err()).contains("member " + ID);
    }

    @Test
    void aMistakeInTheCommandLineDoesNotAskForNames() {
        assertThat(Ctl.at(member.url()).onScreen().run("version", Long.toString(ID)).err()).contains("'" + ID + "'");
        assertThat(member.requests()).isEmpty();
    }
}
