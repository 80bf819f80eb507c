package dev.raftd.ctl.command.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ChangePreview.ConfigStage;
import dev.raftd.api.ChangePreview;
import dev.raftd.api.DrainResponse;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.Outcome;
import dev.raftd.api.Paths;
import dev.raftd.api.TransferResponse;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The member with the id N has the ordinal N - 1.
final class MembersShrinkTest {
    private static final List<Long> FIVE = List.of(1L, 2L, 3L, 4L, 5L);
    private static final List<Long> FOUR = FIVE.subList(0, 4);
    private static final List<Long> THREE = FIVE.subList(0, 3);

    private final FakeMember member = new FakeMember();

    @AfterEach
    void close() {
        member.close();
    }

    private static MembersResponse list(List<Long> ids, long leader) {
        return new MembersResponse("c", 1,
                ids.stream()
                        .map(id -> new Member(id, "http://db-" + (id - 1) + ".db:2380", null, false, id == leader, null, null, List.of()))
                        .toList(),
                null);
    }

    /// Prepares the responses for the next step.
    private void state(MembersResponse listed, List<Long> voters, List<Long> healthy) {
        member.on("GET /v1/members", listed).on("DELETE /v1/members/1?dryRun=true", new ChangePreview("",
                List.of(new ConfigStage("now", voters, List.of(), List.of(), 0, 0, 0, healthy, 0)), null, false, null, null));
    }

    private void acceptRemovals() {
        FIVE.forEach(id -> member.on("DELETE /v1/members/" + id, list(THREE, 1)));
    }

    private Run shrink(String... words) {
        return Ctl.at(member.url()).patient()
                .run(Stream.concat(Stream.of("members", "shrink", "db", "--to=3"), Stream.of(words)).toArray(String[]::new));
    }

    private List<String> changes() {
        return member.requests().stream().map(request -> request.getMethod() + " " + request.getTarget())
                .filter(line -> !line.startsWith("GET") && !line.contains("dryRun")).toList();
    }

    @Test
    void movesTheLeadershipAndThenRemovesTheHighestOrdinalFirst() {
        state(list(FIVE, 4), FIVE, List.of(2L, 3L, 4L, 5L));
        state(list(FOUR, 2), FOUR, FOUR);
        state(list(THREE, 2), THREE, THREE);
        member.on("POST " + Paths.TRANSFER, new TransferResponse(2, 7));
        acceptRemovals();
        Run run = shrink("--yes");
        assertThat(run.status()).as(run.toString()).isZero();
        assertThat(changes()).containsExactly("POST " + Paths.TRANSFER, "DELETE /v1/members/5", "DELETE /v1/members/4");
        assertThat(run.err()).startsWith("moved the leadership to member 2\nremoved member 5 at http://db-4.db:2380\n");
    }

    @Test
    void drainsAMemberBeforeItRemovesIt() {
        MembersResponse four = new MembersResponse("c", 1, list(FOUR, 1).members().stream()
                .map(each -> new Member(each.id(), each.peerUrl(), member.url(), false, each.leader(), null, null, List.of())).toList(),
                null);
        state(four, FOUR, FOUR);
        state(four, FOUR, FOUR);
        state(list(THREE, 1), THREE, THREE);
        member.on("POST " + Paths.DRAIN, new DrainResponse(true, false));
        acceptRemovals();
        assertThat(shrink("--yes", "--drain=1ms").status()).isZero();
        assertThat(changes()).containsExactly("POST " + Paths.DRAIN, "DELETE /v1/members/4");
    }

    @Test
    void removesAMemberThatIsDownFirst() {
        state(list(FIVE, 1), FIVE, List.of(1L, 2L, 5L));
        assertThat(shrink("--dry-run").err())
                .isEqualTo("would remove member 4 at http://db-3.db:2380, member 5 at http://db-4.db:2380; nothing was changed\n");
        assertThat(changes()).isEmpty();
    }

    @Test
    void removesNoMemberIfTheRestHasNoHealthyQuorum() {
        state(list(FIVE, 1), FIVE, List.of(1L, 4L, 5L));
        Run run = shrink("--yes", "--wait=0s");
        assertThat(run.status()).isEqualTo(1);
        assertThat(run.err()).contains("1 of 3 are healthy, and a quorum needs 2");
        assertThat(changes()).isEmpty();
    }

    @Test
    void doesNotTrustAnOutdatedList() {
        state(list(THREE, 1), FOUR, FOUR);
        state(list(FOUR, 1), FOUR, FOUR);
        state(list(THREE, 1), THREE, THREE);
        acceptRemovals();
        assertThat(shrink("--yes").status()).isZero();
        assertThat(changes()).containsExactly("DELETE /v1/members/4");
    }

    @Test
    void continuesAfterARemovalWithAnUnknownOutcome() {
        state(list(FOUR, 1), FOUR, FOUR);
        state(list(THREE, 1), THREE, THREE);
        member.refuse("DELETE /v1/members/4", ErrorCode.CHANGE_OUTCOME_UNKNOWN, Outcome.UNKNOWN);
        assertThat(shrink("--yes").status()).isZero();
        assertThat(changes()).containsExactly("DELETE /v1/members/4");
    }

    @Test
    void doesNotRetryWithoutPermission() {
        state(list(FOUR, 1), FOUR, FOUR);
        member.refuse("DELETE /v1/members/4", ErrorCode.PERMISSION_DENIED, Outcome.NOT_APPLIED);
        assertThat(shrink("--yes").err()).contains("permission_denied");
        assertThat(changes()).containsExactly("DELETE /v1/members/4");
    }

    @Test
    void needsConfirmationAndTheNameOfTheSet() {
        state(list(FOUR, 1), FOUR, FOUR);
        assertThat(shrink().err()).contains("not_confirmed", "member 4");
        assertThat(Ctl.at(member.url()).patient().run("members", "shrink", "d", "--to=3", "--yes").err()).contains("d-ORDINAL");
        assertThat(Ctl.at(member.url()).run("members", "shrink", "db", "--to=0", "--yes").status()).isEqualTo(2);
        assertThat(changes()).isEmpty();
    }

    /// Otherwise, the chart's hook would block the upgrade that repairs a cluster.
    @Test
    void needsNoClusterIfTheSetDoesNotShrink() {
        member.refuse("GET /v1/members", ErrorCode.PERMISSION_DENIED, Outcome.NOT_APPLIED);
        assertThat(shrink("--from=3", "--yes").status()).isZero();
        assertThat(shrink("--from=4", "--yes").status()).isNotZero();
    }

    @Test
    void removesAMemberWhosePodIsAlreadyGone() {
        member.on("GET /v1/members", list(FOUR, 1));
        state(list(FOUR, 1), FOUR, THREE);
        state(list(THREE, 1), THREE, THREE);
        acceptRemovals();
        assertThat(shrink("--from=3", "--yes").status()).isZero();
        assertThat(changes()).containsExactly("DELETE /v1/members/4");
    }
}
