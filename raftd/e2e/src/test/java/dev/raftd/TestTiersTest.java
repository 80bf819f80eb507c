package dev.raftd;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasAnnotations;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Tags;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.commons.annotation.Testable;

/// Every test of every module runs in `.ci/run` or in `.ci/soak`. docs/testing.md explains the tags.
final class TestTiersTest {
    private static final Path TOP = Path.of(System.getProperty("top.dir"));
    private static final List<String> TIER_TAGS = List.of("smoke", "full", "gate", "random", "alone");

    /// The tags that the parts of the soak select.
    private static List<String> soakTags;
    /// Regular expressions for the classes that the other parts select by name. The part `other` takes every `*IT` that is left.
    private static List<String> soakClasses;

    private record TestCase(String module, String className, String name, Set<String> tags) {
        /// A misspelled tag would silently move an integration test to the part `other`.
        boolean hasUnknownTag() {
            return tags.stream().anyMatch(tag -> !TIER_TAGS.contains(tag) && !soakTags.contains(tag));
        }

        boolean isRun() {
            // Only e2e runs integration tests, and Maven skips nested classes.
            boolean hasFailsafe = module.equals("e2e");
            if (hasFailsafe && soakClasses.stream().anyMatch(className::matches)) {
                return true;
            }
            boolean isInGate = !tags.contains("full") || tags.contains("gate") || tags.contains("random");
            return className.matches("\\w+Test") && (isInGate || soakTags.stream().anyMatch(tags::contains));
        }
    }

    @BeforeAll
    static void readTheSoak() throws IOException {
        String script = Files.readString(TOP.resolve(".ci/soak"));
        List<String> partsByName = find("([a-z-]+)\\) (?:.*-Dit\\.test=|run_)", script).toList();
        String table = find("table='([^']+)'", script).findFirst().orElseThrow();
        soakTags = find("(?m)^ +(\\S+)", table).filter(part -> !partsByName.contains(part)).map(part -> "soak-" + part).toList();
        soakClasses = find("-Dit\\.test=([\\w*]+)", script).map(glob -> glob.replace("*", "\\w*")).toList();
    }

    private static Stream<String> find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1));
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void everyTestBelongsToAScriptAndEveryPartHasATest() {
        List<TestCase> tests = Modules.directories("src/test").stream().flatMap(sources -> tests(sources.getParent().getParent()).stream())
                .toList();
        assertThat(tests).filteredOn(test -> !test.isRun())
                .as("tests that neither .ci/run nor .ci/soak runs; name the class *Test or *IT, and beside the tag 'full', "
                        + "add 'gate' or one of %s", soakTags)
                .isEmpty();
        assertThat(tests).filteredOn(TestCase::hasUnknownTag).as("tests with an unknown tag; use %s or %s", TIER_TAGS, soakTags).isEmpty();
        assertThat(tests.stream().flatMap(test -> test.tags().stream()).filter(tag -> tag.startsWith("soak-")).distinct())
                .containsExactlyInAnyOrderElementsOf(soakTags);
        assertThat(tests).as("the part 'other'").anyMatch(test -> test.className().endsWith("IT") && test.tags().isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"e2e, NewTest, full", "e2e, NewTest, full soak-typo", "e2e, NewTest, full soak-benchmarks",
            "server, NewIT, gate",
            "api, NewChecks, gate", "server, OuterTest$InnerTest, gate", "server, SpeedOfLight, alone"})
    void aTestThatNoScriptRunsIsDetected(String module, String className, String tags) {
        assertThat(new TestCase(module, className, "test", Set.of(tags.split(" "))).isRun()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"gate, false", "soak-membership, false", "gaet, true", "membership, true", "soak-typo, true", "soak-benchmarks, true"})
    void anUnknownTagIsDetected(String tag, boolean isUnknown) {
        assertThat(new TestCase("e2e", "NewIT", "test", Set.of(tag)).hasUnknownTag()).isEqualTo(isUnknown);
    }

    @Test
    void anIntegrationTestNeedsNoTag() {
        assertThat(new TestCase("e2e", "NewIT", "test", Set.of()).isRun()).isTrue();
    }

    private static List<TestCase> tests(Path directory) {
        String module = directory.getFileName().toString();
        List<TestCase> tests = new ArrayList<>();
        for (JavaClass type : new ClassFileImporter().importPath(directory.resolve("target/test-classes"))) {
            String className = type.getName().substring(type.getName().lastIndexOf('.') + 1);
            if (!type.getModifiers().contains(JavaModifier.ABSTRACT)) {
                type.getAllMembers().stream().filter(member -> member.isMetaAnnotatedWith(Testable.class))
                        .forEach(test -> tests.add(new TestCase(module, className, test.getName(), tags(type, test))));
            }
        }
        assertThat(tests).as("the tests of %s", module).isNotEmpty();
        return tests;
    }

    private static Set<String> tags(JavaClass type, JavaMember test) {
        return Stream.concat(type.getClassHierarchy().stream().flatMap(TestTiersTest::ownTags), ownTags(test)).collect(Collectors.toSet());
    }

    private static Stream<String> ownTags(HasAnnotations<?> element) {
        Stream<Tag> repeated = element.tryGetAnnotationOfType(Tags.class).stream().flatMap(tags -> Stream.of(tags.value()));
        return Stream.concat(element.tryGetAnnotationOfType(Tag.class).stream(), repeated).map(Tag::value);
    }
}
