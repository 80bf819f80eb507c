package dev.raftd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks the documents against the files and packages that they mention.
final class DocsTest {
    private static final Path TOP = Path.of(System.getProperty("top.dir"));
    /// Packages in the tree of ARCHITECTURE.md: `dev.raftd.server.store.{kv log}`.
    private static final Pattern PACKAGES = Pattern.compile("(dev\\.raftd[a-z.]*)\\.\\{([^}]+)}");
    /// The target of a Markdown link to a file of the project, without an anchor.
    private static final Pattern LINK = Pattern.compile("\\]\\((?!https?:|#)([^)#]+)[^)]*\\)");
    private static final Pattern PAGE_NAME = Pattern.compile("docs/[\\w/-]+\\.md");
    /// A test class in code quotes, optionally with a method after `#`.
    private static final Pattern TEST_NAME = Pattern.compile("`([A-Z][a-z0-9]\\w*(?:Test|IT))(?:#(\\w+))?`");

    @Test
    void architectureListsExactlyTheExistingPackages() throws IOException {
        SortedSet<String> existing = new TreeSet<>(packages().keySet());
        SortedSet<String> named = new TreeSet<>();
        Matcher m = PACKAGES.matcher(Files.readString(TOP.resolve("ARCHITECTURE.md")));
        while (m.find()) {
            String parent = m.group(1);
            if (existing.contains(parent)) {
                named.add(parent);
            }
            Pattern.compile("\\s+").splitAsStream(m.group(2)).forEach(name -> named.add(parent + "." + name));
        }
        assertThat(named).isEqualTo(existing);
    }

    @Test
    void theReadmeIsShort() throws IOException {
        assertThat(words(Files.readString(TOP.resolve("README.md")))).isBetween(1L, 1200L);
    }

    @Test
    void eachTaskIsAList() throws IOException {
        for (Path page : files(".*\\.md", "docs/operate")) {
            assertThat(Files.readString(page)).as("%s", page).containsAnyOf("\n1. ", "\n- [ ] ");
        }
    }

    @Test
    void noTableCellHoldsAParagraph() throws IOException {
        for (Path page : files(".*\\.md", "README.md", "docs")) {
            assertThat(
                    Files.readAllLines(page).stream().filter(line -> line.startsWith("|")).flatMap(Pattern.compile("\\|")::splitAsStream))
                    .as("cells in %s", page).noneMatch(cell -> words(cell) > 50);
        }
    }

    /// Counts like `wc -w`.
    private static long words(String text) {
        return Pattern.compile("\\S+").matcher(text).results().count();
    }

    @Test
    void theIndexLinksEveryPage() throws IOException {
        Path index = TOP.resolve("docs/README.md");
        assertThat(LINK.matcher(Files.readString(index)).results().map(link -> index.resolveSibling(link.group(1))))
                .containsAll(files(".*\\.md", "docs/start", "docs/concepts", "docs/operate", "docs/reference"));
    }

    @Test
    void pagesThatMessagesAndScriptsNameExist() throws IOException {
        Map<String, Path> named = new TreeMap<>();
        List<Path> files = files(".*", ".ci", "man", "raftd/dist/alerts.yml", "raftd/dist/bin", "raftd/dist/chart", "raftd/dist/debian",
                "raftd/dist/image");
        for (Path sources : Modules.directories("src/main")) {
            files.addAll(files(".*", sources.toString()));
        }
        for (Path file : files) {
            PAGE_NAME.matcher(Files.readString(file, StandardCharsets.ISO_8859_1)).results().forEach(name -> named.put(name.group(), file));
        }
        assertThat(named).containsKeys("docs/reference/http-api.md", "docs/operate/install.md", "docs/operate/kubernetes.md");
        named.forEach((page, file) -> assertThat(TOP.resolve(page)).as("named in %s", file).exists());
    }

    @Test
    void linkedFilesExistAndAreInTheDistribution() throws IOException {
        List<Path> pages = pages();
        assertThat(pages).contains(TOP.resolve("README.md"), TOP.resolve("docs/operate/install.md"));
        String assembly = Files.readString(TOP.resolve("raftd/dist/src/assembly/Assemble.java"));
        for (Path page : pages) {
            Matcher link = LINK.matcher(Files.readString(page));
            while (link.find()) {
                Path target = page.resolveSibling(link.group(1)).normalize();
                assertThat(target).as("link in %s", TOP.relativize(page)).exists();
                Path copied = Stream.of("docs", "common/raft/src/example").map(TOP::resolve).filter(target::startsWith).findFirst()
                        .orElse(target);
                assertThat(assembly).contains('"' + TOP.relativize(copied).toString() + '"');
            }
        }
    }

    @Test
    void linkedHeadingsExist() throws IOException {
        for (Path page : pages()) {
            Matcher link = Pattern.compile("\\]\\((?!https?:)([^)#]*)#([^)]+)\\)").matcher(Files.readString(page));
            while (link.find()) {
                Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
                assertThat(Files.readAllLines(target).stream().filter(line -> line.startsWith("#"))
                        .map(line -> line.toLowerCase(Locale.ROOT).replaceAll("^#+ |[^a-z0-9 _-]", "").replace(' ', '-')))
                        .as("link in %s", page).contains(link.group(2));
            }
        }
    }

    @Test
    void namedTestsExist() throws IOException {
        Map<String, Path> sources = new TreeMap<>();
        for (Path tests : Modules.directories("src/test/java")) {
            try (Stream<Path> files = Files.walk(tests)) {
                files.forEach(file -> sources.put(file.getFileName().toString(), file));
            }
        }
        for (Path page : pages()) {
            Matcher test = TEST_NAME.matcher(Files.readString(page));
            while (test.find()) {
                Path source = sources.get(test.group(1) + ".java");
                assertThat(source).as("%s in %s", test.group(), page).isNotNull();
                if (test.group(2) != null) {
                    assertThat(Files.readString(source)).as("%s in %s", test.group(), page).contains("void " + test.group(2) + "(");
                }
            }
        }
    }

    @Test
    void everyGuaranteeNamesATest() throws IOException {
        List<String> rows = Files.readAllLines(TOP.resolve("docs/concepts/guarantees.md")).stream()
                .filter(line -> line.startsWith("| ") && !line.equals("| guarantee | test |")).toList();
        assertThat(rows).isNotEmpty().allSatisfy(row -> assertThat(row).containsPattern(TEST_NAME));
    }

    /// The manual, and the documents at the top and beside the modules.
    private static List<Path> pages() throws IOException {
        try (Stream<Path> files = Files.walk(TOP, 2)) {
            return Stream.concat(files.filter(f -> f.toString().endsWith(".md") && !f.startsWith(TOP.resolve("target"))),
                    files(".*\\.md", "docs").stream()).distinct().toList();
        }
    }

    private static List<Path> files(String regex, String... roots) throws IOException {
        List<Path> found = new ArrayList<>();
        for (String root : roots) {
            try (Stream<Path> files = Files.walk(TOP.resolve(root))) {
                files.filter(f -> Files.isRegularFile(f) && f.toString().matches(regex)).forEach(found::add);
            }
        }
        return found;
    }

    @Test
    void everyPackageIsDocumented() throws IOException {
        for (Path directory : packages().values()) {
            assertThat(directory.resolve("package-info.java")).content().as("%s", directory).contains("@NullMarked", "Threads:");
        }
    }

    @Test
    void continuousIntegrationRunsTheReadmesTestCommand() throws IOException {
        assertThat(Files.readString(TOP.resolve("README.md"))).contains("mvn -q verify");
        assertThat(Files.readString(TOP.resolve(".ci/run"))).contains("mvn -q verify");
    }

    /// The directories of all packages, by name.
    private static Map<String, Path> packages() throws IOException {
        Map<String, Path> packages = new TreeMap<>();
        for (Path root : Modules.directories("src/main/java")) {
            for (Path file : files(".*\\.java", root.toString())) {
                packages.put(root.relativize(file.getParent()).toString().replace('/', '.'), file.getParent());
            }
        }
        return packages;
    }
}
