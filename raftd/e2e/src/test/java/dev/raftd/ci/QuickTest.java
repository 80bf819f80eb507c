package dev.raftd.ci;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `.ci/quick` keeps only the classes that an edit cannot affect. Maven, which would compile the others, is a fake that fails.
final class QuickTest {
    private static final String QUICK = "mvn() { echo \"$@\"; return 7; }; export -f mvn; .ci/quick 'UserTest#works'";
    private static final String STATE = "target/maven-status/maven-compiler-plugin/compile/default-compile/";
    private static final Map<String, String> SOURCES = Map.of(
            "Limit", "static final int MAX = 1;",
            "Derived", "static final int TWICE = 2 * Limit.MAX;",
            "User", "static class Inner { int get() { return Derived.TWICE; } }",
            "Caller", "User user = new User();",
            "Limiter", "Caller onlyInADescriptor;");

    private Checkout checkout;

    @BeforeEach
    void build(@TempDir Path dir) throws Exception {
        checkout = Checkout.withScript(dir.resolve("a clone"), "quick");
        assumeTrue(checkout.run("type mapfile && touch --version && grep --version | grep -F '(GNU grep)'").status() == 0,
                "bash 4 with GNU's tools is not installed");
        checkout.write("pom.xml", "  <module>common/raft</module>\n  <module>raftd/server</module>\n");
        List<String> arguments = new ArrayList<>();
        for (String name : SOURCES.keySet()) {
            Path source = checkout.write("raftd/server/src/main/java/p/" + name + ".java",
                    "package p; class %s { %s }".formatted(name, SOURCES.get(name)));
            arguments.add(Files.setLastModifiedTime(source, FileTime.fromMillis(0)).toString());
        }
        checkout.write("raftd/server/" + STATE + "inputFiles.lst", String.join("\n", arguments) + "\n");
        arguments.addAll(List.of("-cp", dir.toString(), "-d", checkout.top().resolve("raftd/server/target/classes").toString()));
        assertThat(ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, arguments.toArray(String[]::new))).isZero();
        checkout.write("raftd/server/src/test/java/p/UserTest.java", "");
    }

    @ParameterizedTest
    @CsvSource({"touch -d tomorrow Limit.java, Caller Limiter", "rm User.java, Derived Limit Limiter",
            "touch -d tomorrow Caller.java, Derived Limit User User$Inner",
            "true, Caller Derived Limit Limiter User User$Inner"})
    void anEditDiscardsTheCopiesOfTheClassesThatDependOnIt(String edit, String kept) throws Exception {
        assertThat(checkout.run("cd raftd/server/src/main/java/p && " + edit).status()).isZero();
        Checkout.Result result = checkout.run(QUICK);
        assertThat(result.status()).as(result.output()).isEqualTo(7);
        assertThat(result.output()).contains("-pl raftd/server ", "-Dtest=UserTest#works");
        assertThat(checkout.top().resolve("raftd/server/target/quick/classes/p").toFile().list())
                .extracting(name -> name.replace(".class", ""))
                .containsExactlyInAnyOrder(kept.split(" "));
        assertThat(checkout.top().resolve("raftd/server/target/classes/p").toFile().list()).hasSize(6);
    }

    @Test
    void aBuildOfTheLibraryAloneDoesNotHideItsEditFromTheDaemon() throws Exception {
        checkout.write("common/raft/" + STATE + "inputFiles.lst", checkout.write("common/raft/src/main/java/p/Limit.java", "") + "\n");
        checkout.write("common/raft/target/classes/p/Limit.class", "");
        Files.setLastModifiedTime(checkout.write("raftd/server/" + STATE + "createdFiles.lst", ""), FileTime.fromMillis(0));
        assertThat(checkout.run(QUICK).status()).isEqualTo(7);
        assertThat(checkout.top().resolve("raftd/server/target/quick/classes/p").toFile().list()).containsOnly("Caller.class",
                "Limiter.class");
    }

    @Test
    void anUnknownTestIsAnError() throws Exception {
        Checkout.Result result = checkout.run(".ci/quick UsrTest");
        assertThat(result.status()).isEqualTo(2);
        assertThat(result.output()).contains("there is no test class 'UsrTest'", "usage:");
    }
}
