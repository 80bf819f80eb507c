package dev.raftd.ci;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `.ci/install-tools` fetches the conformance data from a local repository with the layout of etcd-io/raft.
final class ConformanceDataTest {
    private final Map<String, String> variables = new HashMap<>();
    private Checkout checkout;
    private Checkout source;
    private Path fetched;
    @TempDir
    Path dir;

    @BeforeEach
    void createTheSource() throws Exception {
        checkout = Checkout.withScript(dir.resolve("a clone"), "install-tools");
        assumeTrue(checkout.run("command -v git").status() == 0, "git is not installed");
        fetched = checkout.top().resolve("target/tools/conformance");
        source = new Checkout(dir.resolve("raft"));
        source.write("testdata/a.txt", "first");
        source.write("quorum/testdata/b.txt", "quorum");
        source.write("confchange/testdata/c.txt", "confchange");
        variables.put("CONFORMANCE_URL", source.top().toUri().toString());
        variables.put("CONFORMANCE_COMMIT", commit("git init -q -b main"));
    }

    private String commit(String change) throws Exception {
        Checkout.Result result = source
                .run(change + " && git add -A && git -c user.name=test -c user.email=test@invalid commit -qm data && git rev-parse HEAD");
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }

    private String install(int status) throws Exception {
        Checkout.Result result = checkout.run(".ci/install-tools --conformance", variables);
        assertThat(result.status()).as(result.output()).isEqualTo(status);
        return result.output();
    }

    @Test
    void theNamedCommitIsFetchedOnce() throws Exception {
        commit("echo later >testdata/a.txt");
        install(0);
        Files.move(source.top(), dir.resolve("gone"));
        install(0);
        assertThat(fetched.resolve("interaction/a.txt")).hasContent("first");
        assertThat(fetched.resolve("quorum/b.txt")).hasContent("quorum");
        assertThat(fetched.resolve("confchange/c.txt")).hasContent("confchange");
    }

    @Test
    void anotherCommitReplacesTheData() throws Exception {
        install(0);
        variables.put("CONFORMANCE_COMMIT", commit("mv testdata/a.txt testdata/renamed.txt"));
        install(0);
        assertThat(fetched.resolve("interaction").toFile().list()).containsExactly("renamed.txt");
    }

    @Test
    void theDefaultDirectoryIsUsedIfItExists() throws Exception {
        Files.createDirectories(dir.resolve("shared/conformance/etcd-raft"));
        install(0);
        assertThat(fetched).doesNotExist();
    }

    @Test
    void theConfiguredDirectoryIsUsedIfItExists() throws Exception {
        variables.put("CONFORMANCE_DIR", Files.createDirectories(dir.resolve("my data")).toString());
        assertThat(install(0)).contains("my data");
        assertThat(fetched).doesNotExist();
    }

    @Test
    void aSourceWithoutThePinnedCommitIsReported() throws Exception {
        variables.remove("CONFORMANCE_COMMIT");
        assertThat(install(1)).contains("cdfbeed3149e6dd1c7881853d8ed5993ffcd6be2 cannot be fetched from file:", "set CONFORMANCE_URL");
    }

    @Test
    void aFailedFetchLeavesNoDataAndCanBeRepeated() throws Exception {
        String complete = variables.put("CONFORMANCE_COMMIT", commit("rm -r confchange"));
        assertThat(install(1)).contains("cannot unpack confchange/testdata");
        assertThat(fetched).doesNotExist();
        variables.put("CONFORMANCE_COMMIT", complete);
        install(0);
        assertThat(fetched.resolve("confchange/c.txt")).exists();
    }
}
