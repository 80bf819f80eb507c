package dev.raftd.it.speed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.it.Dist;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// The compared servers, in the order in which each round measures them.
enum Program {
    RAFTD("raftd"),
    /// The previous release of raftd.
    RELEASE("0.6.0"),
    ETCD("etcd");

    private static final String RELEASE_COMMIT = "5376a700";
    private static final List<String> CHOSEN = List.of(System.getProperty("speed.programs", "raftd,release,etcd").split(",", -1));

    final String title;

    Program(String title) {
        this.title = title;
    }

    static List<Program> chosen() {
        return Stream.of(values()).filter(program -> CHOSEN.contains(program.name().toLowerCase(Locale.ROOT))).toList();
    }

    /// Fails before the first measurement if a chosen program is unknown or not built.
    static void checkChosen() throws IOException {
        assertThat(CHOSEN).as("speed.programs").isSubsetOf("raftd", "release", "etcd");
        if (chosen().contains(RELEASE) && !hasAotCache(RELEASE.home())) {
            throw new AssertionError(RELEASE.home() + " has no build of release " + RELEASE.title + " with its AOT cache; run"
                    + " '.ci/build-release --aot " + RELEASE.title + "', or leave the release out with -Dspeed.programs=raftd,etcd");
        }
    }

    private static boolean hasAotCache(Path home) throws IOException {
        if (!Files.isDirectory(home.resolve("lib"))) {
            return false;
        }
        try (Stream<Path> files = Files.list(home.resolve("lib"))) {
            return files.anyMatch(file -> file.getFileName().toString().matches("raftd-.*\\.aot"));
        }
    }

    /// True for both versions of raftd.
    boolean isRaftd() {
        return this != ETCD;
    }

    /// The distribution of this version of raftd.
    Path home() {
        return this == RELEASE ? Path.of(System.getProperty("releases.dir", ""), RELEASE_COMMIT, "target/dist") : Dist.HOME;
    }

    String daemon() {
        return isRaftd() ? home().resolve("bin/raftd").toString() : "etcd";
    }

    String commandLine() {
        return isRaftd() ? home().resolve("bin/raftctl").toString() : "etcdctl";
    }
}
