package dev.raftd.ctl.command.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ChangePreview.ConfigStage;
import dev.raftd.api.ChangePreview;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Member.PendingRole;
import dev.raftd.api.Member;
import dev.raftd.api.Outcome;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Checks dry runs, forced changes and pending changes of the membership.
class MembersCommandsTest {
    private static final ConfigStage NOW = new ConfigStage("now", List.of(1L, 2L, 3L), List.of(), List.of(), 2, 0, 1, List.of(1L, 2L), 0);
    private static final ConfigStage THEN = new ConfigStage("then", List.of(1L, 3L), List.of(), List.of(), 2, 0, 0, List.of(1L), -1);
    private static final ChangePreview LOSES_QUORUM = new ChangePreview("remove member 2", List.of(NOW, THEN),
            "of the 2 voters after the change (1, 3), only 1 is healthy (1), but a quorum needs 2", true,
            "the cluster cannot serve requests", null);

    private final FakeMember member = new FakeMember();

    @AfterEach
    void close() {
        member.close();
    }

    private Run run(String... words) {
        return Ctl.at(member.url()).run(words);
    }

    private List<String> requests() {
        return member.requests().stream().map(r -> r.getMethod() + " " + r.getTarget()).toList();
    }

    @Test
    void dryRunPrintsTheStagesWithoutChangingAnything() {
        ConfigStage learner = new ConfigStage("then", List.of(1L, 2L, 3L), List.of(), List.of(4L), 2, 0, 1, List.of(1L, 2L, 3L), 1);
        ConfigStage joint = new ConfigStage("caught up", List.of(2L, 3L, 4L), List.of(1L, 2L, 3L), List.of(), 2, 2, 1,
                List.of(1L, 2L, 3L, 4L), 1);
        ConfigStage after = new ConfigStage("after that", List.of(2L, 3L, 4L), List.of(), List.of(), 2, 0, 1, List.of(2L, 3L, 4L), 1);
        member.on("POST /v1/members/1/replace?dryRun=true",
                new ChangePreview("replace member 1 with member 4 at http://h:1", List.of(learner, joint, after), null, false, null,
                        "a note"));
        Run run = run("members", "replace", "1", "4=http://h:1", "--dry-run");
        assertThat(run).isEqualTo(new Run(0, """
                replace member 1 with member 4 at http://h:1
                STAGE       VOTERS         LEARNERS  QUORUM           SURVIVES   HEALTHY  CAN LOSE NOW
                then        1,2,3          4         2 of 3           1 failure  1,2,3    1
                caught up   2,3,4 & 1,2,3  -         2 of 3 & 2 of 3  1 failure  1,2,3,4  1
                after that  2,3,4          -         2 of 3           1 failure  2,3,4    1
                the cluster would accept this change; nothing was changed
                a note
                """, ""));
        assertThat(String.valueOf(member.requests().getFirst().getBody().utf8())).isEqualTo("{\"id\":4,\"peerUrl\":\"http://h:1\"}");
        assertThat(requests()).containsExactly("POST /v1/members/1/replace?dryRun=true", "GET /v1/why?index=0");
    }

    @Test
    void dryRunExplainsWhyAChangeWouldBeRejected() {
        member.on("DELETE /v1/members/2?dryRun=true", LOSES_QUORUM);
        Run run = run("members", "remove", "2", "--dry-run");
        assertThat(run.status()).isEqualTo(1);
        assertThat(run.out()).endsWith("""
                then   1,3     -         2 of 2  0 failures  1        no quorum
                the cluster would refuse this change: of the 2 voters after the change (1, 3), only 1 is healthy (1), but a quorum needs 2
                --force overrides the check; then the cluster cannot serve requests
                """);
        assertThat(run("members", "remove", "2", "--dry-run", "--force").status()).isZero();
        assertThat(run("members", "remove", "2", "--dry-run", "-o", "json").out())
                .startsWith("{\"change\":\"remove member 2\",\"stages\":[{")
                .contains("\"survivesNow\":-1").contains("\"forceable\":true");
    }

    @Test
    void forceShowsTheRiskAndAsksForConfirmation() {
        member.on("DELETE /v1/members/2?dryRun=true", LOSES_QUORUM).on("DELETE /v1/members/2?force=true", Samples.members());
        Run no = Ctl.at(member.url()).onTerminal().input("n\n").run("members", "remove", "2", "--force");
        assertThat(no.status()).isEqualTo(1);
        assertThat(no.err()).isEqualTo("""
                forced: remove member 2: of the 2 voters after the change (1, 3), only 1 is healthy (1), but a quorum needs 2
                risk: the cluster cannot serve requests
                Continue anyway? [y/N] raftctl: not_confirmed: nothing was changed; answer y, or use --yes
                """);
        assertThat(requests()).containsExactly("DELETE /v1/members/2?dryRun=true");
        assertThat(Ctl.at(member.url()).onTerminal().run("members", "remove", "2", "--force").status()).as("no answer").isEqualTo(1);
        assertThat(Ctl.at(member.url()).onTerminal().input("y\n").run("members", "remove", "2", "--force").status()).isZero();
        assertThat(Ctl.at(member.url()).onTerminal().run("members", "remove", "2", "--force", "--yes").status()).isZero();
    }

    @Test
    void removalThatEndsFaultToleranceAsksForConfirmation() {
        ConfigStage three = new ConfigStage("now", List.of(1L, 2L, 3L), List.of(), List.of(), 2, 0, 1, List.of(1L, 2L, 3L), 1);
        ConfigStage two = new ConfigStage("then", List.of(1L, 3L), List.of(), List.of(), 2, 0, 0, List.of(1L, 3L), 0);
        member.on("DELETE /v1/members/2?dryRun=true", new ChangePreview("remove member 2", List.of(three, two), null, false, null, null))
                .on("DELETE /v1/members/2", Samples.members());
        String risk = "remove member 2: the remaining 2 voters would not survive a failure; the current 3 survive 1";
        assertThat(Ctl.at(member.url()).onTerminal().input("n\n").run("members", "remove", "2")).isEqualTo(new Run(1, "",
                risk + "\nRemove the member? [y/N] raftctl: not_confirmed: nothing was changed; answer y, or use --yes\n"));
        assertThat(run("members", "remove", "2")).isEqualTo(
                new Run(1, "", "raftctl: not_confirmed: " + risk + "; nothing was changed; use --yes to do it anyway\n"));
        assertThat(requests()).containsOnly("DELETE /v1/members/2?dryRun=true");
        assertThat(run("members", "remove", "2", "--yes").status()).isZero();
        assertThat(Ctl.at(member.url()).onTerminal().input("y\n").run("members", "remove", "2").status()).isZero();
    }

    @Test
    void removalThatKeepsFaultToleranceNeedsNoConfirmation() {
        ConfigStage four = new ConfigStage("now", List.of(1L, 2L, 3L, 4L), List.of(), List.of(), 3, 0, 1, List.of(1L, 2L, 3L, 4L), 1);
        member.on("DELETE /v1/members/4?dryRun=true", new ChangePreview("remove member 4", List.of(four, NOW), null, false, null, null))
                .on("DELETE /v1/members/4", Samples.members());
        assertThat(run("members", "remove", "4").err()).isEmpty();
    }

    @Test
    void forceNeedsNoConfirmationInAScript() {
        member.on("DELETE /v1/members/2?dryRun=true", LOSES_QUORUM).on("DELETE /v1/members/2?force=true", Samples.members());
        Run run = run("members", "remove", "2", "--force");
        assertThat(run.status()).isZero();
        assertThat(run.err()).contains("risk: the cluster cannot serve requests").doesNotContain("[y/N]");
    }

    @Test
    void unnecessaryForceNeedsNoConfirmation() {
        member.on("POST /v1/members/4/promote?dryRun=true", new ChangePreview("promote member 4", List.of(NOW), null, false, null, null));
        member.on("POST /v1/members/4/promote?force=true", Samples.members());
        assertThat(Ctl.at(member.url()).onTerminal().run("members", "promote", "4", "--force").err()).isEmpty();
    }

    @Test
    void addPrintsTheNextStep() {
        member.on("POST /v1/members", Samples.members(Samples.member(1, null, true)).withNote("the member is not running yet"));
        assertThat(run("members", "add", "4=http://h:1").out()).endsWith("\nthe member is not running yet\n");
    }

    @Test
    void theStartCommandGetsTheClusterSettingsButAScriptKeepsItsLine() {
        Member leader = Samples.member(1, "http://127.0.0.1:2379", true);
        String note = "the member is not running yet; start it with: raftd start --id 4";
        member.on("POST /v1/members/2/replace", Samples.members(leader).withNote(note));
        member.on("GET /v1/why?index=0", Samples.evidence(Samples.status(1, 1, 9, 9), leader));
        String complete = "raftd start --id 4 --join http://127.0.0.1:2381 --listen-peer https://h:2 --listen-client http://h:1";

        Run piped = run("members", "replace", "2", "4=https://h:2");
        assertThat(piped.out()).endsWith("\n" + note + "\n");
        assertThat(piped.err()).contains("--data-dir", "--peer-cert-file", complete);
        Run shown = Ctl.at(member.url()).onTerminal().run("members", "replace", "2", "4=https://h:2");
        assertThat(shown.out()).containsOnlyOnce("raftd start").contains("start it with: " + complete, "--data-dir", "--peer-cert-file");
    }

    @Test
    void withoutEvidenceAnAdditionSucceedsAndNamesAllSettings() {
        member.on("POST /v1/members", Samples.members(Samples.member(1, null, true)));
        Run run = run("members", "add", "4=http://h:2");
        assertThat(run.status()).isZero();
        assertThat(run.err()).contains("--data-dir", "--backup-to", "TLS");
    }

    @Test
    void queriesTheLeaderForPendingChanges() {
        try (FakeMember leader = new FakeMember()) {
            member.on("GET /v1/members", Samples.members(Samples.member(1, leader.url(), true), waiting(null)));
            leader.on("GET /v1/members", Samples.members(Samples.member(1, "http://127.0.0.1:1", true), waiting("12 entries behind"),
                    new Member(5, "http://h:5", null, false, false, new PendingRole("removed", 0, 6, null), null, List.of())));
            assertThat(run("members").out()).isEqualTo("""
                    ID  ROLE     LEADER  PEER URL               CLIENT URL
                    1   voter    yes     http://127.0.0.1:2381  http://127.0.0.1:1
                    4   learner  no      http://h:4             -
                    5   voter    no      http://h:5             -
                    member 4 becomes a voter when caught up: 12 entries behind
                    member 5 will be removed when member 6 has caught up
                    """);
        }
    }

    private static Member waiting(String waitsFor) {
        return new Member(4, "http://h:4", null, true, false, new PendingRole("voter", 0, 0, waitsFor), null, List.of());
    }

    @Test
    void unknownOutcomeSuggestsHowToCheckIt() {
        member.refuse("DELETE /v1/members/2", ErrorCode.CHANGE_OUTCOME_UNKNOWN, Outcome.UNKNOWN);
        Run run = run("members", "remove", "2", "--yes");
        assertThat(run.status()).isEqualTo(4);
        assertThat(run.err()).endsWith("; check with 'raftctl members' whether the change was made before you repeat it\n");
        member.hangUp("DELETE /v1/members/3");
        assertThat(run("members", "remove", "3", "--yes").err()).endsWith(
                "; check with 'raftctl members' whether the change was made before you repeat it\n");
    }

    @Test
    void onlyAChangeOfMembersIsCheckedWithTheListOfMembers() {
        member.hangUp("POST /v1/auth/role/add");
        Run run = run("role", "add", "app");
        assertThat(run.status()).isEqualTo(4);
        assertThat(run.err()).endsWith("; read before you write again\n");
    }
}
