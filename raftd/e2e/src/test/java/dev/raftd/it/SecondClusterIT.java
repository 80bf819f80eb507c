package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Paths;
import dev.raftd.server.base.exit.ExitStatus;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An empty member starts with the options of a founder, although it belongs to a cluster.
@Tag("full")
@Tag("soak-membership")
@Timeout(600)
final class SecondClusterIT {
    private final List<String> urls = Machines.urls(3);
    @AutoClose
    private final Machines machines;

    SecondClusterIT(@TempDir Path dir) {
        machines = new Machines(dir);
    }

    private void add(Member first, int number) throws Exception {
        machines.shell("raftctl members add " + number + "=" + urls.get(number - 1) + " -e " + first.clientUrl);
    }

    @Test
    void anAddedMemberWithTheStateNewIsToldToJoin() throws Exception {
        Member first = machines.found(urls.subList(0, 1)).getFirst();
        List<String> both = urls.subList(0, 2);
        add(first, 2);
        Member refused = machines.start(2, both);
        assertThat(refused.awaitExit()).isEqualTo(ExitStatus.UNAVAILABLE);
        assertThat(refused.output()).contains("has added this member", "--initial-cluster-state existing");
        assertThat(machines.data(2)).doesNotExist();

        // nobody can tell it that while the cluster is down
        first.stop();
        Member founder = machines.start(2, both);
        founder.awaitStartOrExit();
        first.start();
        machines.awaitWhy(List.of(first), "raftd recover set-aside");
        founder.stop();
        Member corrected = machines.start(2, both, "--initial-cluster-state=existing");
        assertThat(corrected.awaitExit()).isEqualTo(ExitStatus.OTHER_IDENTITY);
        machines.follow(corrected.output(), "raftd recover set-aside");
        corrected.start();
        machines.awaitKey(corrected, "kept");
    }

    @Test
    void theFirstMemberOfAGrownClusterDoesNotFoundItAgain() throws Exception {
        Member first = machines.found(urls.subList(0, 1)).getFirst();
        add(first, 2);
        Member second = machines.start(2, urls.subList(0, 2), "--initial-cluster-state=existing");
        machines.awaitKey(second, "kept");
        first.kill();
        machines.shell("rm -r 'data 1'");
        first.start();
        assertThat(first.awaitExit()).isEqualTo(ExitStatus.OTHER_IDENTITY);
        assertThat(first.output()).contains("data_missing", "does not found a second cluster");

        // nobody can tell it that while the others are down
        second.stop();
        first.start();
        first.awaitStartOrExit();
        second.start();
        machines.awaitWhy(List.of(first), "raftd recover set-aside");
        assertThat(first.get(Paths.KV + "/kept").body()).contains("state_differs");
        assertThat(first.get("/health").statusCode()).isEqualTo(503);

        second.kill();
        first.kill();
        first.start();
        String why = machines.awaitWhy(List.of(first), "founded a second cluster");
        assertThat(first.put("late", "refused", "late").body()).contains("state_differs");

        assertThat(why).contains("delete '" + machines.data(1) + "/wal/founded-twice'");
        first.stop();
        machines.shell("rm 'data 1/wal/founded-twice'");
        first.start();
        machines.write(first, "late");
        second.start();
        machines.awaitWhy(List.of(first), "second_cluster");
        machines.write(first, "later");
    }

    @Test
    void aLeftoverDoesNotStopAMajorityAndItsDataCanBeKept() throws Exception {
        List<Member> members = machines.found(urls);
        List<Member> majority = members.subList(0, 2);
        Member leftover = members.getLast();
        members.forEach(Member::kill);
        machines.shell("rm -r 'data 1' 'data 2'");
        for (Member member : majority) {
            member.start();
        }
        majority.forEach(member -> machines.write(member, "new" + member.id));
        leftover.start();
        assertThat(machines.awaitWhy(members, "second_cluster", "has no leader")).doesNotContain("lost_data", "state_differs");
        majority.forEach(member -> machines.write(member, "later" + member.id));

        members.forEach(Member::kill);
        machines.awaitKey(machines.start(3, urls, "--force-new-cluster"), "kept");
    }

    @Test
    void aLeftoverDoesNotRemoveAMemberOfAMajorityThatWasRolledBack() throws Exception {
        List<Member> members = machines.found(urls);
        List<Member> majority = members.subList(0, 2);
        Member removed = members.get(1);
        Member leftover = members.getLast();
        members.forEach(Member::kill);
        machines.shell("mkdir earlier && cp -a 'data 1' 'data 2' earlier");
        for (Member member : members) {
            member.start();
        }
        members.forEach(member -> machines.write(member, "lost" + member.id));
        machines.shell("raftctl members remove m2 --yes -e " + leftover.clientUrl);
        removed.awaitExit();
        machines.write(leftover, "lost");

        members.getFirst().kill();
        leftover.kill();
        machines.shell("rm -r 'data 1' 'data 2' && mv earlier/* .");
        for (Member member : majority) {
            member.start();
        }
        majority.forEach(member -> machines.write(member, "new" + member.id));
        leftover.start();
        machines.awaitWhy(List.of(removed), "second_cluster");
        removed.kill();
        removed.start();
        majority.forEach(member -> machines.write(member, "later" + member.id));
        machines.await("the alarm after the restart", () -> removed.get(Paths.STATUS).body().contains("second_cluster"));
        machines.write(removed, "last");
    }

    @ParameterizedTest
    @CsvSource({"lease grant 3600, false", "user add alice:secret, false", "put new value, true"})
    void anyWriteOfAMajorityThatWasRolledBackOutweighsALoneWitness(String write, boolean restarts) throws Exception {
        List<Member> members = machines.found(urls);
        List<Member> majority = members.subList(0, 2);
        members.forEach(Member::kill);
        machines.shell("mkdir earlier && cp -a 'data 1' 'data 2' earlier");
        for (Member member : members) {
            member.start();
        }
        members.forEach(member -> machines.write(member, "lost" + member.id));
        members.forEach(Member::kill);
        machines.shell("rm -r 'data 1' 'data 2' && mv earlier/* .");
        for (Member member : majority) {
            member.start();
        }
        majority.forEach(member -> machines.awaitKey(member, "kept"));
        machines.shell("raftctl " + write + " -e " + majority.getFirst().clientUrl);
        for (Member member : restarts ? majority : List.<Member>of()) {
            member.kill();
            member.start();
            machines.awaitKey(member, "new");
        }

        members.getLast().start();

        for (Member member : majority) {
            machines.await("the alarm", () -> member.get(Paths.STATUS).body().contains("second_cluster"));
            machines.write(member, "later" + member.id);
        }
    }

    @Test
    void aCopyIsNotImportedAgainAfterItsSwitch() throws Exception {
        Member source = machines.found(urls.subList(0, 1)).getFirst();
        Member copy = machines.start(1, machines.data(2), urls.subList(1, 2), "--follow=" + source.clientUrl);
        machines.awaitKey(copy, "kept");
        machines.shell("raftctl follow switch --yes --skip-client-check -e " + copy.clientUrl);
        copy.kill();
        machines.shell("rm -r 'data 2'");
        copy.start();
        assertThat(copy.awaitExit()).isEqualTo(ExitStatus.UNAVAILABLE);
        assertThat(copy.output()).contains("source_fenced");
    }
}
