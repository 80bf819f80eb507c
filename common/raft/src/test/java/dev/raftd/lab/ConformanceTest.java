package dev.raftd.lab;

import static org.junit.jupiter.api.Assumptions.abort;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Runs the public data files of etcd-io/raft: those in the directory `conformance.dir`, or else those that `.ci/install-tools` fetched.
class ConformanceTest {
    /// Without the directory, there is one skipped test, so that the report shows it.
    private static Stream<DynamicTest> tests(String suite) {
        Path top = Path.of(System.getProperty("top.dir"));
        Path configured = top.resolve(System.getProperty("conformance.dir"));
        Path folder = (Files.isDirectory(configured) ? configured : top.resolve("target/tools/conformance")).resolve(suite);
        if (Files.isDirectory(folder)) {
            return ScenarioFiles.tests(folder);
        }
        String reason = "conformance data is not installed in " + folder + "; see 'Conformance data' in docs/testing.md";
        return Stream.of(DynamicTest.dynamicTest(suite, () -> abort(reason)));
    }

    @TestFactory
    Stream<DynamicTest> quorum() {
        return tests("quorum");
    }

    @TestFactory
    Stream<DynamicTest> confchange() {
        return tests("confchange");
    }

    @TestFactory
    Stream<DynamicTest> interaction() {
        return tests("interaction");
    }
}
