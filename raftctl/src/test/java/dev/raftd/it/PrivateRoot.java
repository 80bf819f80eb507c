package dev.raftd.it;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A root directory with its own mounts and its own loopback network, so that programs can use their default paths and ports. The mounts
/// are invisible outside, and end with the last process inside.
final class PrivateRoot implements AutoCloseable {
    private final Path root;
    private final String workingDirectory;
    private final BackgroundProcess holder;
    private final String pid;

    /// @param workingDirectory where commands run, as a path inside the root
    /// @param mounts           a shell script that mounts the root at `root`; it runs in `dir`
    PrivateRoot(Path dir, String workingDirectory, String mounts) throws IOException, InterruptedException {
        assumePossible();
        this.workingDirectory = workingDirectory;
        root = Files.createDirectories(dir.resolve("root"));
        String script = mounts + """
                mount -t proc proc root/proc
                mount -t tmpfs -o mode=755 dev root/dev
                cp -a /dev/null /dev/zero /dev/random /dev/urandom root/dev
                ip link set lo up
                echo "$$ holds the namespaces"
                exec cat
                """;
        holder = new BackgroundProcess(List.of("unshare", "--mount", "--net", "--propagation=private", "sh", "-ec", script), dir,
                Map.of());
        pid = holder.awaitOut(" holds the namespaces").out().split(" ")[0];
    }

    static void assumePossible() throws IOException, InterruptedException {
        BuiltPackages.assumeInstalled("unshare", "nsenter", "chroot", "ip");
        assumeTrue(Dist.run("", List.of("unshare", "--mount", "--net", "true")).status() == 0, "a private root needs the user root");
    }

    /// A root that starts as a copy of this machine's. All changes stay in memory.
    static PrivateRoot overlay(Path dir) throws IOException, InterruptedException {
        return new PrivateRoot(dir, "/", """
                mkdir changes
                mount -t tmpfs changes changes
                mkdir changes/upper changes/work
                mount -t overlay -o lowerdir=/,upperdir=changes/upper,workdir=changes/work overlay root
                mount -t tmpfs run root/run
                mount -t tmpfs tmp root/tmp
                """);
    }

    /// The command line that runs a command inside, with only the given variables.
    ///
    /// @param user `USER:GROUP`, as names or numbers
    List<String> command(String user, List<String> variables, List<String> command) {
        return Stream.of(List.of("nsenter", "--target", pid, "--mount", "--net", "env", "-i"), variables,
                List.of("/usr/sbin/chroot", "--userspec=" + user, root.toString()),
                List.of("/bin/sh", "-c", "cd \"$0\" && exec \"$@\"", workingDirectory), command).flatMap(List::stream).toList();
    }

    /// Where this process sees a file of the root.
    Path path(String absolute) {
        return Path.of("/proc", pid, "root", root.toString(), absolute);
    }

    @Override
    public void close() throws IOException {
        holder.close();
    }
}
