import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The Java runtime of a distribution, and what in the distribution depends on its version, its operating system and its processor.
///
/// @param jdk the JDK whose modules it has: the running one, or one for another processor
record JavaRuntime(Path jdk, Path directory) {
    static final Path RUNNING_JDK = Path.of(System.getProperty("java.home"));
    private static final String MODULES = "java.base,java.logging,java.management,java.naming,java.xml,"
            + "jdk.jcmd,jdk.jfr,jdk.management,jdk.naming.dns,jdk.unsupported";
    private static final List<String> PROVIDERS = List.of("SUN", "SunRsaSign", "SunEC", "SunJSSE", "SunJCE");
    private static final Pattern OPTION = Pattern.compile("-XX:[+-]?(\\w+)(=\\w+)?");
    private static final Pattern LISTED_OPTION = Pattern.compile("(?m)^ *\\w+ (\\w+) +=");

    /// Links the runtime, unless the existing one was linked from the same JDK with the same options. Its file `linked-by` records both.
    void link() throws IOException, InterruptedException {
        if (isForeign()) {
            requireLinkable();
        }
        Path stamp = directory.resolve("linked-by");
        if (Files.exists(stamp) && Files.readString(stamp).equals(stamp())) {
            return;
        }
        System.out.println("Linking the Java runtime" + (isForeign() ? " for " + property("OS_ARCH") : ""));
        Assemble.delete(directory);
        Files.createDirectories(directory.getParent());
        List<String> arguments = new ArrayList<>(
                List.of(RUNNING_JDK.resolve("bin/jlink").toString(), "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC"));
        arguments.addAll(linkOptions());
        arguments.addAll(List.of("--output", directory.toString()));
        if (isForeign()) {
            arguments.addAll(List.of("--module-path", jdk.resolve("jmods").toString()));
        }
        try {
            output(arguments);
        } catch (IOException e) {
            throw new IOException("cannot link a runtime with the JDK in " + jdk + (isForeign()
                    ? "; build with a JDK of the same version"
                    : "; if that JDK lacks its jmods, install them, or set JAVA_HOME to Temurin 25"), e);
        }
        limitSecurityProviders(directory.resolve("conf/security/java.security"));
        Files.writeString(stamp, stamp());
    }

    private boolean isForeign() {
        return !jdk.equals(RUNNING_JDK);
    }

    private void requireLinkable() throws IOException {
        if (!Files.exists(jdk.resolve("jmods/java.base.jmod")) || !Files.exists(jdk.resolve("release"))) {
            throw new IOException("cross.jdk is " + jdk + ", which lacks jmods/java.base.jmod or the file release; name the directory of a "
                    + "JDK with its jmods, such as the one that '.ci/install-tools --arm64' unpacks");
        }
        JavaRuntime own = new JavaRuntime(RUNNING_JDK, directory);
        if (!isLinux() || !own.isLinux() || property("OS_ARCH").equals(own.property("OS_ARCH"))) {
            throw new IOException("cross.jdk is " + jdk + ", a JDK for " + property("OS_NAME") + " on " + property("OS_ARCH")
                    + "; build on Linux, and name a JDK for Linux on another processor");
        }
    }

    /// `--strip-debug` would need `objcopy` for the runtime's processor. Writing the class archive runs the runtime.
    private List<String> linkOptions() {
        List<String> options = new ArrayList<>(List.of("--add-modules", MODULES, "--no-header-files", "--no-man-pages",
                "--strip-java-debug-attributes", "--exclude-files=**.debuginfo"));
        if (!isForeign()) {
            options.add("--generate-cds-archive");
        }
        return options;
    }

    /// The JDK lists providers that this runtime lacks. Java would search the class path for them and start Bouncy Castle's providers, which
    /// adds about a thousand classes to every command.
    private static void limitSecurityProviders(Path file) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(file));
        lines.removeIf(line -> line.startsWith("security.provider."));
        for (int i = 0; i < PROVIDERS.size(); i++) {
            lines.add("security.provider." + (i + 1) + "=" + PROVIDERS.get(i));
        }
        Files.write(file, lines);
    }

    String stamp() throws IOException {
        return Files.readString(jdk.resolve("release")) + String.join(" ", linkOptions()) + " " + PROVIDERS + "\n";
    }

    private String property(String name) throws IOException {
        Matcher line = Pattern.compile("(?m)^" + name + "=\"(.*)\"").matcher(Files.readString(jdk.resolve("release")));
        if (!line.find()) {
            throw new IOException(jdk.resolve("release") + " has no " + name + "; use a JDK as its vendor ships it");
        }
        return line.group(1);
    }

    private boolean isLinux() throws IOException {
        return property("OS_NAME").equals("Linux");
    }

    /// Whether this runtime can load the library that Netty names so.
    boolean canLoad(String library) throws IOException {
        return isLinux() && library.endsWith("_" + property("OS_ARCH").replace("amd64", "x86_64").replace("aarch64", "aarch_64") + ".so");
    }

    /// A locale with UTF-8 that the system always has.
    String locale() throws IOException {
        return isLinux() ? "C.UTF-8" : "en_US.UTF-8";
    }

    /// The names of the `-XX` options that this runtime has. Some exist only on Linux, and each version of Java removes or renames some.
    Set<String> options() throws IOException, InterruptedException {
        String output = output(List.of(directory.resolve("bin/java").toString(), "-XX:+UnlockDiagnosticVMOptions",
                "-XX:+UnlockExperimentalVMOptions", "-XX:+PrintFlagsFinal", "-version"));
        Set<String> names = LISTED_OPTION.matcher(output).results().map(line -> line.group(1))
                .collect(Collectors.toCollection(HashSet::new));
        if (!names.contains("MaxHeapSize")) {
            throw new IOException("the JVM of " + jdk + " does not list its options; set JAVA_HOME to Temurin 25: " + output);
        }
        if (names.contains("G1IHOP")) {
            names.remove("InitiatingHeapOccupancyPercent"); // its former name, which causes a warning
        }
        return names;
    }

    /// Runs a program without Java's option variables. They may name an agent, which the runtime cannot load.
    private static String output(List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeIf(Training::isJavaVariable);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", command) + " failed: " + output);
        }
        return output;
    }

    /// A JVM refuses to start with an option that it lacks.
    static String keepOnly(Set<String> options, String launcher) {
        return OPTION.matcher(launcher).replaceAll(option -> options.contains(option.group(1)) ? "$0" : "");
    }
}
