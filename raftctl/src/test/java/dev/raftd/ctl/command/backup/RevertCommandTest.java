package dev.raftd.ctl.command.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ArchiveFrame;
import dev.raftd.api.ArchiveProgress;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.Outcome;
import dev.raftd.api.Paths;
import dev.raftd.api.RangeResponse;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import java.util.List;
import java.util.concurrent.TimeUnit;
import mockwebserver3.MockResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How `revert` finds the revision of a time, and what it prints when it cannot finish.
final class RevertCommandTest {
    private static final String ANY_TIME = "GET " + Paths.BACKUP_REVISION;
    private static final String ARCHIVE = ANY_TIME + "?time=5000";
    private static final String EXACT = ARCHIVE + "&tolerance=0";
    private static final String ESTIMATE = ARCHIVE + "&tolerance=2000";

    private final FakeMember member = new FakeMember();
    private final FakeMember other = new FakeMember();
    private final MembersResponse members = Samples.members(Samples.member(1, member.url(), false), Samples.member(2, other.url(), true));

    RevertCommandTest() {
        member.on("GET " + Paths.MEMBERS, members).on("GET " + Paths.KV, new RangeResponse(9, 7, List.of(Samples.kv("k", "v")), null))
                .on("GET " + Paths.KV, new RangeResponse(9, 8, List.of(), null));
    }

    @AfterEach
    void close() {
        member.close();
        other.close();
    }

    private static void answer(FakeMember server, String request, long revision) {
        server.text(request, 200, Paths.NDJSON, FakeMember.json(ArchiveFrame.ofRevision(revision)) + "\n");
    }

    private String resolved() {
        Run run = Ctl.at(member.url()).run("revert", "--all", "--to", "@5", "--dry-run");
        assertThat(run.status()).as(run.toString()).isZero();
        return run.err().lines().findFirst().orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"NO_LEADER, , 1", "TIMEOUT, UNKNOWN, 4", "PERMISSION_DENIED, , 1", "STORE_FULL, , 1", "REVISION_COMPACTED, , 1"})
    void aFailedWriteEndsWithTheCommandForTheRevision(ErrorCode code, Outcome outcome, int status) {
        answer(member, ANY_TIME, 7);
        member.refuse("POST " + Paths.TXN, code, outcome);

        Run run = Ctl.at(member.url()).run("revert", "--prefix", "it's", "--to", "20s", "--deleted-only", "--detach-ended-leases", "-y");

        assertThat(run.status()).as(run.toString()).isEqualTo(status);
        assertThat(run.err()).startsWith("--to is ").contains(", 20s ago): revision 7\n").endsWith("run: raftctl -e " + member.url()
                + " --timeout 60s revert --prefix 'it'\\''s' --to 7 --deleted-only --detach-ended-leases --yes\n");
    }

    @Test
    void jsonHasTheRevisionAndTheCommand() {
        answer(member, ANY_TIME, 7);
        member.hangUp("POST " + Paths.TXN);

        assertThat(Ctl.at(member.url()).run("revert", "--all", "--to", "20s", "-y", "-o", "json").err()).hasLineCount(1)
                .contains("-o json revert --all --to 7 --yes\"");
    }

    @Test
    void aFailureBeforeTheRevisionIsKnownGivesTheAbsoluteTime() {
        member.refuse(ANY_TIME, ErrorCode.NO_LEADER, null);

        assertThat(Ctl.at(member.url()).run("revert", "--all", "--to", "20s").err()).containsPattern("revert --all --to \\d{4}-\\S+\n$");
    }

    @Test
    void anotherMemberKnowsTheTime() {
        answer(member, ESTIMATE, 6);
        answer(other.on("GET " + Paths.MEMBERS, members), EXACT, 7);

        assertThat(resolved()).endsWith("revision 7");
    }

    @Test
    void anotherClusterAtAnAdvertisedUrlIsIgnored() {
        answer(other.on("GET " + Paths.MEMBERS, new MembersResponse("foreign", 1, List.of(), null)), EXACT, 3);
        answer(member, ARCHIVE, 7);

        assertThat(resolved()).endsWith("revision 7");
    }

    @Test
    void theArchiveImprovesAnEstimate() {
        answer(member, ESTIMATE, 6);
        answer(member, ARCHIVE, 7);

        assertThat(resolved()).endsWith("revision 7");
    }

    @Test
    void anEstimateServesIfTheArchiveFails() {
        answer(member.refuse(ARCHIVE, ErrorCode.ARCHIVE_UNREADABLE, null), ESTIMATE, 6);

        assertThat(resolved()).endsWith("revision 6, which may lack writes of the 2 s before that time");
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void anEstimateServesIfTheArchiveHangs() {
        String progress = FakeMember.json(ArchiveFrame.of(new ArchiveProgress("starting", 0, 0))) + "\n";
        member.on(ARCHIVE, new MockResponse.Builder().setHeader("Content-Type", Paths.NDJSON).body(progress.repeat(10_000))
                .throttleBody(progress.length(), 100, TimeUnit.MILLISECONDS).build());
        answer(member, ESTIMATE, 6);

        assertThat(Ctl.at(member.url()).run("revert", "--all", "--to", "@5", "--dry-run").err())
                .contains("revision 6, which may lack");
    }
}
