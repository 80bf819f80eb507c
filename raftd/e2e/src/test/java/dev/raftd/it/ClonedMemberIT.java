package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.base.exit.ExitStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A copy of a running member's directory is started on other ports.
@Tag("full")
@Tag("soak-membership")
@Timeout(600)
final class ClonedMemberIT {
    private final List<String> urls = Machines.urls(3);
    @AutoClose
    private final Machines machines;

    ClonedMemberIT(@TempDir Path dir) {
        machines = new Machines(dir);
    }

    @Test
    @Tag("gate")
    void clonesAreRefusedAndNamedEvenWhileTheirMemberIsDown() throws Exception {
        List<Member> members = machines.found(urls, "--election-timeout=4000");
        for (int number = 4; number <= 6; number++) {
            machines.shell(
                    "kill -STOP %d; cp -a 'data 2' 'data %d'; kill -CONT %d".formatted(members.get(1).pid(), number, members.get(1).pid()));
        }
        expectRefusal(4, "was found running at " + urls.get(1));
        assertThat(machines.awaitWhy(members, "duplicate_member", "data 4")).doesNotContain("exited");
        // without the note, the peers must notice it
        Files.delete(machines.data(5).resolve("address"));
        expectRefusal(5, "running elsewhere");

        machines.shell("raftctl transfer " + members.get(0).status().self().id() + " -e " + members.get(0).clientUrl);
        machines.write(members.get(1), "later");
        members.get(1).stop();
        expectRefusal(4, "was found running");
        expectRefusal(6, "but this log ends at");

        members.get(2).kill();
        machines.awaitKey(machines.start(2, urls), "later");
    }

    private void expectRefusal(int copy, String evidence) throws Exception {
        Member clone = machines.start(2, machines.data(copy), List.of(urls.get(0), Machines.urls(1).getFirst(), urls.get(2)));
        assertThat(clone.awaitExit()).as(clone.output()).isEqualTo(ExitStatus.OTHER_IDENTITY);
        assertThat(clone.output()).contains("duplicate_member", evidence);
    }

    @Test
    void aSecondStartOnTheSameDirectoryDoesNotMarkIt() throws Exception {
        machines.found(urls.subList(0, 2));
        assertThat(machines.start(1, Machines.urls(2)).awaitExit()).isEqualTo(ExitStatus.CANNOT_CREATE);
        assertThat(machines.data(1).resolve("duplicate")).doesNotExist();
    }
}
