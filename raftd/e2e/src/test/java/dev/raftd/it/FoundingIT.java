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

/// When empty members found a cluster, and what they and `why` say until then.
@Tag("full")
@Tag("soak-membership")
@Timeout(600)
final class FoundingIT {
    private static final String NEW_TOKEN = "--initial-cluster-token=second";

    private final List<String> urls = Machines.urls(3);
    private final Path dir;
    @AutoClose
    private final Machines machines;

    FoundingIT(@TempDir Path dir) {
        this.dir = dir;
        machines = new Machines(dir);
    }

    @Test
    void emptyMembersWithANewTokenReplaceARunningClusterOneByOne() throws Exception {
        List<Member> old = machines.found(urls);
        old.getFirst().stop();
        Member first = machines.start(1, dir.resolve("new1"), urls, NEW_TOKEN);
        // its client URL is new, so only its peers can report the reason
        assertThat(machines.awaitWhy(old.subList(1, 3), "m1 is empty, and waits")).contains("--initial-cluster-token");
        old.get(1).stop();
        Member second = machines.start(2, dir.resolve("new2"), urls, NEW_TOKEN);
        assertThat(machines.awaitWhy(List.of(first, second, old.getLast()), "m1 is empty, and waits", "m2 is empty, and waits"))
                .doesNotContain("change nothing");
        assertThat(first.output()).contains("still runs at").doesNotContain("ready to serve");

        old.getLast().stop();
        Member third = machines.start(3, dir.resolve("new3"), urls, NEW_TOKEN);
        for (Member member : List.of(first, second, third)) {
            machines.write(member, "fresh");
            assertThat(member.get(Paths.KV + "/kept").statusCode()).isEqualTo(404);
        }
    }

    @Test
    void anEmptyMemberOfARestoredClusterHasLostItsData() throws Exception {
        Member single = machines.found(urls.subList(0, 1)).getFirst();
        machines.shell("raftctl snapshot save backup -e " + single.clientUrl);
        single.stop();
        // the restore gives the members other ids than their token would
        for (int number = 1; number <= 2; number++) {
            machines.shell("rm -rf 'data " + number + "'; raftd restore backup --data-dir 'data " + number + "' --name m" + number
                    + " --initial-cluster-token other --initial-cluster m1=" + urls.getFirst() + ",m2=" + urls.get(1));
        }
        List<Member> members = machines.startAll(urls.subList(0, 2));
        machines.await("the client URL of m2", () -> members.getFirst().get(Paths.MEMBERS).body().contains(members.getLast().clientUrl));
        members.getLast().kill();
        machines.shell("rm -r 'data 2'");
        members.getLast().start();
        assertThat(members.getLast().awaitExit()).isEqualTo(ExitStatus.OTHER_IDENTITY);
        machines.awaitWhy(members.subList(0, 1), "(data_missing)");
    }

    @Test
    void eachWayOutOfDataThatWasSetAsideWorksAsPrinted() throws Exception {
        Member member = machines.found(urls.subList(0, 1)).getFirst();
        machines.shell("raftctl snapshot save BACKUP -e " + member.clientUrl);
        machines.write(member, "later");

        machines.follow(refusalAfterSettingAside(member), "raftd recover bring-back");
        member.start();
        machines.awaitKey(member, "later");

        machines.follow(refusalAfterSettingAside(member), "raftd restore");
        member.start();
        machines.awaitKey(member, "kept");

        machines.follow(refusalAfterSettingAside(member), "raftd recover start-empty");
        member.start();
        machines.write(member, "fresh");
        assertThat(member.get(Paths.KV + "/kept").statusCode()).isEqualTo(404);
        assertThat(refusalAfterSettingAside(member)).contains("set-aside-5");
    }

    private String refusalAfterSettingAside(Member member) throws Exception {
        member.stop();
        machines.shell("raftd recover set-aside 'data 1'");
        member.start();
        assertThat(member.awaitExit()).isEqualTo(ExitStatus.OTHER_IDENTITY);
        return member.output().substring(member.output().lastIndexOf("set_aside: "));
    }

    @Test
    void twoOfFiveNewMembersAreToldToStartTheOthers() throws Exception {
        List<String> five = Machines.urls(5);
        List<Member> members = List.of(machines.start(1, five, "--backup-to=" + dir.resolve("archive")),
                machines.start(2, five, "--backup-to=" + dir.resolve("archive")));
        members.forEach(Member::awaitStartOrExit);
        assertThat(machines.awaitWhy(members, "the cluster is new", "start the other members")).doesNotContain("recovery",
                "change nothing");
    }
}
