package dev.raftd.simulation.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// Each bug that the simulation has found has a separate test that does not depend on seeds. It must pass in the current program and fail
/// without the fix.
@Tag("full")
@Tag("soak-mutants")
class OldBugsTest {
    private static final Path TOP = Path.of(System.getProperty("top.dir"));
    private static final Path CORE_TESTS = TOP.resolve("common/raft/src/test/java");

    @TestFactory
    Stream<DynamicTest> theTestOfABugFailsWithoutItsFix() throws IOException {
        List<Mutant> bugs = Mutant.parse(Files.readAllLines(TOP.resolve("raftd/simulation/src/test/resources/sim/old-bugs.txt")));
        return bugs.stream().map(bug -> DynamicTest.dynamicTest(bug.name(), () -> {
            assertThat(failure(bug.name(), new TreeMap<>())).as("with the fix").isNull();
            assertThat(failure(bug.name(), bug.sources(TOP))).as("without the fix: " + bug.why()).isNotNull()
                    .isNotInstanceOf(LinkageError.class);
        }));
    }

    /// Runs a test in its own class loader. Returns what it throws, null if it passes.
    ///
    /// @param test    CLASS#METHOD; the class must not need any setup
    /// @param changed sources by class name
    private static @Nullable Throwable failure(String test, TreeMap<String, String> changed) throws IOException {
        String className = test.substring(0, test.indexOf('#'));
        changed.putAll(coreTests(className));
        try {
            MutantClasses classes = new MutantClasses(changed.isEmpty() ? Map.of() : MutantClasses.compile(changed));
            Class<?> type = classes.loadClass(className);
            Constructor<?> constructor = type.getDeclaredConstructor();
            constructor.setAccessible(true);
            Method method = type.getDeclaredMethod(test.substring(test.indexOf('#') + 1));
            method.setAccessible(true);
            method.invoke(constructor.newInstance());
            return null;
        } catch (InvocationTargetException e) {
            return e.getCause();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(test + " cannot be run without a test framework", e);
        }
    }

    /// The tests of the library are not on this module's class path, so their package is compiled, too.
    private static TreeMap<String, String> coreTests(String className) throws IOException {
        TreeMap<String, String> sources = new TreeMap<>();
        Path file = CORE_TESTS.resolve(className.replace('.', '/') + ".java");
        if (Files.exists(file)) {
            String packageName = className.substring(0, className.lastIndexOf('.') + 1);
            try (Stream<Path> files = Files.list(file.getParent())) {
                for (Path source : files.filter(f -> !f.endsWith("package-info.java")).toList()) {
                    sources.put(packageName + source.getFileName().toString().replace(".java", ""), Files.readString(source));
                }
            }
        }
        return sources;
    }
}
