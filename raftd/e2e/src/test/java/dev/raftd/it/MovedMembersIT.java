package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.MembersResponse;
import dev.raftd.api.Paths;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Members restart at other peer URLs.
@Tag("full")
@Tag("soak-membership")
@Timeout(600)
final class MovedMembersIT {
    private final List<String> urls = Machines.urls(3);
    @AutoClose
    private final Machines machines;

    MovedMembersIT(@TempDir Path dir) {
        machines = new Machines(dir);
    }

    @Test
    @Tag("gate")
    void membersThatHaveAllMovedSaySoAndTheAdviceReunitesThem() throws Exception {
        machines.found(urls).forEach(Member::kill);
        // two of them have each other's address
        List<String> newUrls = List.of(urls.get(1), urls.get(0), Machines.urls(1).getFirst());
        List<Member> moved = machines.startAll(newUrls);
        machines.follow(machines.awaitWhy(moved, "data 1' --peer", "data 2' --peer", "data 3' --peer"), "    raftd recover move");
        awaitStored(moved, newUrls);
        moved.forEach(Member::kill);

        List<String> lastUrls = Machines.urls(3);
        List<Member> again = machines.startAll(lastUrls);
        String why = machines.awaitWhy(again, "data 1' --peer", "data 2' --peer", "data 3' --peer");
        assertThat(why).contains("cause     member_moved", "no leader").doesNotContain("firewall");
        for (int i = 0; i < 3; i++) {
            assertThat(again.get(i).output()).contains(lastUrls.get(i) + " differs from the stored one, " + newUrls.get(i));
            again.get(i).stop();
        }
        String inspection = machines.shell("raftd recover inspect data*");
        assertThat(inspection).doesNotContain("no recovery is needed");
        machines.follow(inspection, "raftd recover move");
        awaitStored(machines.startAll(lastUrls), lastUrls);
    }

    private void awaitStored(List<Member> members, List<String> peerUrls) {
        members.forEach(member -> machines.awaitKey(member, "kept"));
        for (Member member : members) {
            machines.await("the end of the move", () -> !Files.exists(machines.data((int) member.id).resolve("move"))
                    && member.get(Paths.MEMBERS, MembersResponse.class).members().stream()
                            .allMatch(listed -> ("m" + (peerUrls.indexOf(listed.peerUrl()) + 1)).equals(listed.name())));
            machines.await("the end of the alarm", () -> member.status().alarms().isEmpty());
        }
    }

    @Test
    void aMemberThatHasMissedAMoveFormsAMajorityWithTheMovedOne() throws Exception {
        List<Member> members = machines.found(urls);
        members.get(2).kill();
        members.get(1).kill();
        List<String> newUrls = List.of(urls.get(0), Machines.urls(1).getFirst(), urls.get(2));
        Member moved = machines.start(2, newUrls);
        machines.write(moved, "unconfirmed");
        machines.shell("raftd recover move 'data 2'");
        awaitStored(List.of(members.get(0), moved), newUrls);
        members.get(0).kill();

        machines.awaitKey(machines.start(3, urls), "unconfirmed");
    }
}
