package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What `raftd-kubeadm` refuses before it changes the node. [KubeadmIT] runs its steps.
@Tag("gate")
final class KubeadmScriptIT {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            prepared  | stop $D                     | 2 | unknown step, or wrong number of arguments: 'stop /
            prepared  | prepare $D raftd            | 2 | usage: raftd-kubeadm
            prepared  | stop-api ""                 | 1 | the directory is ''; name it by its full path
            prepared  | prepare $D consul a:1       | 1 | the target is 'consul'
            prepared  | prepare $D raftd raftd:1    | 1 | the tag must begin with 99.0.0-
            prepared  | prepare $D etcd a:99.0.0-b  | 1 | and only for raftd
            prepared  | prepare $D etcd 'a&b'       | 1 | 'a&b' is not the name of an image
            finished  | upgrade $D a:99.0.0-b       | 2 | wrong number of arguments: 'upgrade /
            finished  | upgrade raftd:0.7.1         | 1 | the tag must begin with 99.0.0-
            prepared  | stop-api $D/mistyped        | 1 | run 'prepare', or correct DIR
            prepared  | replace-data $D             | 1 | run 'stop-api'
            replacing | start-member $D             | 1 | repeat 'replace-data'
            finished  | cancel $D                   | 1 | another move needs a new directory
            ``        | cancel $D                   | 1 | state is damaged
            """)
    void namesTheMistakeAndKeepsTheState(String state, String arguments, int status, String message, @TempDir Path dir) throws Exception {
        Files.writeString(dir.resolve("state"), state);
        Files.createFile(dir.resolve("variables"));
        Dist.Result result = Dist.run("",
                List.of("env", "D=" + dir, "sh", "-c", "\"$0\" " + arguments, Dist.HOME.resolve("bin/raftd-kubeadm").toString()));
        assertThat(result.err()).contains(message);
        assertThat(result.status()).isEqualTo(status);
        assertThat(dir.resolve("state")).hasContent(state);
    }

    /// @param crictl the commands of a fake crictl that succeed; empty if the node has no crictl
    /// @param ctr    the same for ctr, which lists `docker.io/library/etcd:1`, `localhost:5000/a/etcd:latest` and `a.io/etcd@sha256:0f`
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            images inspecti |         | 0 | etcd:2                | true  | image: etcd:2 is on this node
            images pull     |         | 0 | etcd:2                | true  | image: pulling etcd:2
            images          | ls pull | 0 | etcd:2                | false | lacks the image etcd:2, and crictl could not pull it
                            | ls      | 0 | etcd:1                | true  | image: docker.io/library/etcd:1 is on this node
                            | ls      | 0 | docker.io/etcd:1      | true  | image: docker.io/library/etcd:1 is on this node
                            | ls      | 0 | localhost:5000/a/etcd | true  | image: localhost:5000/a/etcd:latest is on this node
                            | ls      | 0 | a.io/etcd:3@sha256:0f | true  | image: a.io/etcd@sha256:0f is on this node
                            | ls pull | 0 | team/etcd:1           | true  | image: pulling docker.io/team/etcd:1
                            | ls      | 0 | etcd:1.1              | false | lacks the image docker.io/library/etcd:1.1, and ctr could not
            none            | ls      | 0 | etcd:1                | true  | image: docker.io/library/etcd:1 is on this node
            none            | none    | 0 | etcd:1                | true  | warning: cannot tell whether this node has the image etcd:1
                            |         | 0 | etcd:1                | true  | warning: cannot tell whether this node has the image etcd:1
                            |         | 1 | etcd:1                | true  | image: etcd:1 is not checked
            """)
    void refusesOnlyAnImageThatTheNodeLacksAndCannotPull(String crictl, String ctr, String skip, String image, boolean isAccepted,
            String message,
            @TempDir Path bin) throws Exception {
        // The PATH has only these programs, so the script reaches no real runtime or cluster.
        for (String program : List.of("grep", "sed", "timeout")) {
            writeProgram(bin, program, "exec /usr/bin/" + program + " \"$@\"");
        }
        for (String program : List.of("raftd", "etcdctl", "etcdutl", "kubectl", "curl", "pgrep", "cmp", "realpath")) {
            writeProgram(bin, program, "exit 1");
        }
        if (crictl != null) {
            writeProgram(bin, "crictl", "case $1 in " + crictl.replace(' ', '|') + ") ;; *) exit 1 ;; esac");
        }
        if (ctr != null) {
            writeProgram(bin, "ctr", "case $4 in " + ctr.replace(' ', '|') + ") ;; *) exit 1 ;; esac\n"
                    + "printf '%s\\n' docker.io/library/etcd:1 localhost:5000/a/etcd:latest a.io/etcd@sha256:0f");
        }
        // the Debian package installs a link
        Path script = Files.copy(Dist.HOME.resolve("bin/raftd-kubeadm"), Files.createDirectory(bin.resolve("lib")).resolve("script"));
        Path link = Files.createSymbolicLink(bin.resolve("raftd-kubeadm"), script);
        Dist.Result result = Dist.run("",
                List.of("env", "PATH=" + bin, "SKIP_IMAGE_CHECK=" + skip, link.toString(), "prepare", bin + "/move", "etcd", image));
        assertThat(isAccepted && !message.startsWith("warning") ? result.out() : result.err()).contains(message);
        // after an accepted image, the step fails because this is no node
        assertThat(result.err().contains("lacks the image")).as(result.err()).isEqualTo(!isAccepted);
        assertThat(bin.resolve("move")).doesNotExist();
    }

    private static void writeProgram(Path bin, String name, String script) throws IOException {
        Path file = Files.writeString(bin.resolve(name), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}
