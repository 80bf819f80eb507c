import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/// Assembles the self-contained distribution; the build runs it with the JDK that compiled the programs:
///
///     java Assemble.java TOP DIST SKIP_AOT OUTPUT    OUTPUT is the directory in each module that has its jars
///     java Assemble.java TOP DIST                    only the parts that need none of our jars, while Maven compiles
///
///     DIST/bin/raftd, raftctl        launchers
///         /bin/raftd-kubeadm         moves a kubeadm cluster to raftd and back
///         /lib/*.jar                 the jars of both programs; each program's manifest lists its own
///         /lib/NAME-HASH.aot         classes and profiles from a training run, for a fast start
///         /native                    native libraries from the jars
///         /runtime                   the Java runtime, linked from the running JDK
///         /licenses/LIBRARY.txt      the license text of each library
///         /man /completions LICENSE README.md and the pages that it links
///
/// With `-Dcross.jdk=JDK`, it also assembles DIST-cross for the processor of that JDK. That one has no caches, because it cannot run here.
///
/// Replaces only files that have changed. This makes repeated builds fast and does not disturb programs that run from DIST.
final class Assemble {
    private static final String ACCESS = "--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow";
    /// By default, an AOT cache contains machine code for the build machine's processor, which crashes on one with fewer features.
    private static final String PORTABLE = "-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching";
    /// Maps the AOT cache at the address for which it was written. Moving it would copy most of its pages into each process.
    private static final String MAPPED = "-XX:ArchiveRelocationMode=0";
    /// Otherwise picocli looks for classes of Groovy and JDBC, and the search for a missing class opens every jar.
    private static final String PICOCLI = "-Dpicocli.disable.closures=true '-Dpicocli.converters.excludes=java.sql.*'";
    private static final List<String> OWN = List.of("raft", "common", "raftd-disk", "raftd", "raftd-sim", "raftctl");
    /// The files that the manual links outside of docs/, and their places in the distribution, which users configure in their monitoring.
    private static final Map<String, String> MONITORING = Map.of("raftd/dist/alerts.yml", "raftd/alerts.yml",
            "raftd/dist/grafana-dashboard.json", "raftd/deploy/grafana-dashboard.json");

    private final Path top;
    private final Path dist;
    private final Path lib;
    private final JavaRuntime runtime;

    private Assemble(Path top, Path dist, Path jdk) {
        this.top = top;
        this.dist = dist;
        this.lib = dist.resolve("lib");
        this.runtime = new JavaRuntime(jdk, dist.resolve("runtime"));
    }

    /// A program, its jars by file name, and the file name of its AOT cache. The JVM does not detect that a jar has changed since its cache
    /// was written, and would run the old code. The name therefore contains a hash of the runtime and of all jars.
    private record Program(String name, SortedMap<String, Path> jars, String cache) {}

    public static void main(String[] args) throws IOException, InterruptedException {
        var assemble = new Assemble(Path.of(args[0]), Path.of(args[1]), JavaRuntime.RUNNING_JDK);
        var lock = Files.createDirectories(assemble.top.resolve("target")).resolve("assemble.lock");
        // The second run waits for the first one, and does whatever that has not finished.
        try (var channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.lock();
            assemble.prepare();
            if (args.length > 2) {
                assemble.run(Boolean.parseBoolean(args[2]), args[3]);
            }
        }
    }

    private void prepare() throws IOException, InterruptedException {
        runtime.link();
        for (var sources : list(top.resolve("target/sources"))) {
            recompiled(Path.of(sources.getFileName().toString().replace("-sources.jar", ".jar")));
        }
    }

    private void run(boolean skipAot, String output) throws IOException, InterruptedException {
        var raftd = program("raftd", "raftd/server", output);
        var raftctl = program("raftctl", "raftctl", output);
        var options = runtime.options();
        var crossJdk = System.getProperty("cross.jdk", "");
        if (!crossJdk.isEmpty()) {
            var cross = new Assemble(top, Path.of(dist + "-cross"), top.resolve(crossJdk));
            cross.runtime.link();
            cross.fill(raftd, raftctl, options);
            System.out.println("The programs for the other processor are in " + cross.dist.resolve("bin"));
        }
        fill(raftd, raftctl, options);
        if (!skipAot && Stream.of(raftd, raftctl).anyMatch(program -> !Files.exists(lib.resolve(program.cache)))) {
            train(raftd, raftctl);
        }
        System.out.println("The programs are in " + dist.resolve("bin"));
    }

    /// Adds everything but the runtime and the caches.
    private void fill(Program raftd, Program raftctl, Set<String> options) throws IOException, InterruptedException {
        libraries(raftd, raftctl);
        nativeLibraries(raftd);
        var commit = commit();
        launcher(raftd, commit, options);
        launcher(raftctl, commit, options);
        script("raftd-kubeadm", text -> text);
        licenses();
        documents();
    }

    private Program program(String name, String module, String output) throws IOException {
        var target = top.resolve(module).resolve(output);
        var jar = target.resolve(name + ".jar");
        var jars = new TreeMap<String, Path>();
        jars.put(name + ".jar", jar);
        for (var file : classPath(jar)) {
            jars.put(file, file.equals("raftd-sim.jar")
                    ? top.resolve("raftd/simulation").resolve(output).resolve(file)
                    : unsigned(recompiled(target.resolve("lib").resolve(file))));
        }
        return new Program(name, jars, name + "-" + hash(jars) + ".aot");
    }

    /// Compiles a library again if the build has downloaded its sources. The AOT cache omits classes with a very old class-file version.
    /// These include all classes of the published picocli, which are most of the classes that raftctl loads.
    private Path recompiled(Path jar) throws IOException {
        var name = jar.getFileName().toString();
        var sources = top.resolve("target/sources").resolve(name.replace(".jar", "-sources.jar"));
        if (!Files.exists(sources)) {
            return jar;
        }
        var work = top.resolve("target/recompiled").resolve(hash(new TreeMap<>(Map.of(name, sources))));
        var result = work.resolve(name);
        if (!Files.exists(result)) {
            compile(sources, work, result);
        }
        return result;
    }

    /// Copies a signed library without its signature. Each start reads the manifests of all jars, and a signed one lists every class. The
    /// JVM would also verify the signature before it loads the first class, although nothing checks who has signed.
    private Path unsigned(Path jar) throws IOException {
        try (var source = new JarFile(jar.toFile(), false)) {
            if (source.stream().noneMatch(entry -> entry.getName().endsWith(".SF"))) {
                return jar;
            }
            var name = jar.getFileName().toString();
            var work = Files.createDirectories(top.resolve("target/unsigned").resolve(hash(new TreeMap<>(Map.of(name, jar)))));
            var result = work.resolve(name);
            if (!Files.exists(result)) {
                var unfinished = Files.copy(jar, work.resolve("unfinished.jar"), StandardCopyOption.REPLACE_EXISTING);
                removeSignature(unfinished, source.getManifest());
                Files.move(unfinished, result, StandardCopyOption.ATOMIC_MOVE);
            }
            return result;
        }
    }

    private static void removeSignature(Path jar, Manifest manifest) throws IOException {
        try (var files = FileSystems.newFileSystem(jar)) {
            for (var file : list(files.getPath("META-INF"))) {
                if (file.toString().matches(".*\\.(SF|DSA|RSA|EC)")) {
                    Files.delete(file);
                }
            }
            var path = files.getPath(JarFile.MANIFEST_NAME);
            var modified = Files.getLastModifiedTime(path);
            manifest.getEntries().clear();
            try (var out = Files.newOutputStream(path)) {
                manifest.write(out);
            }
            Files.setLastModifiedTime(path, modified);
        }
    }

    private static void compile(Path sources, Path work, Path result) throws IOException {
        delete(work);
        var classes = Files.createDirectories(work.resolve("classes")).toString();
        tool("jar", List.of("--extract", "--file", sources.toString(), "--dir", work.resolve("sources").toString()));
        var javac = new ArrayList<>(List.of("-g", "-nowarn", "-proc:none", "-d", classes));
        try (var files = Files.walk(work.resolve("sources"))) {
            javac.addAll(files.map(Path::toString).filter(file -> file.endsWith(".java")).sorted().toList());
        }
        tool("javac", javac);
        var unfinished = work.resolve("unfinished.jar");
        tool("jar", List.of("--create", "--date", "2000-01-01T00:00:00Z", "--file", unfinished.toString(), "-C", classes, "."));
        Files.move(unfinished, result, StandardCopyOption.ATOMIC_MOVE);
    }

    private static void tool(String name, List<String> arguments) throws IOException {
        var tool = ToolProvider.findFirst(name).orElseThrow(() -> new IOException("this JDK has no " + name));
        if (tool.run(System.out, System.err, arguments.toArray(String[]::new)) != 0) {
            throw new IOException(name + " " + String.join(" ", arguments) + " failed");
        }
    }

    private static List<String> classPath(Path jar) throws IOException {
        try (var file = new JarFile(jar.toFile())) {
            return List.of(file.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH).split(" "));
        }
    }

    private String hash(SortedMap<String, Path> jars) throws IOException {
        try {
            var digest = MessageDigest.getInstance("SHA-256");
            digest.update((runtime.stamp() + PORTABLE).getBytes());
            for (var jar : jars.entrySet()) {
                digest.update(jar.getKey().getBytes());
                digest.update(Files.readAllBytes(jar.getValue()));
            }
            return HexFormat.of().formatHex(digest.digest(), 0, 6);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("SHA-256 is not available", e);
        }
    }

    /// Updates lib/ to contain exactly the programs' jars and caches. Replaces jars by renaming, so a running program keeps the old ones.
    private void libraries(Program... programs) throws IOException {
        var wanted = new TreeMap<String, Path>();
        var caches = new ArrayList<String>();
        for (var program : programs) {
            wanted.putAll(program.jars);
            caches.add(program.cache);
        }
        Files.createDirectories(lib);
        for (var file : list(lib)) {
            var name = file.getFileName().toString();
            if (!wanted.containsKey(name) && !caches.contains(name)) {
                Files.delete(file);
            }
        }
        for (var jar : wanted.entrySet()) {
            replace(jar.getValue(), lib.resolve(jar.getKey()));
        }
    }

    private static void replace(Path source, Path target) throws IOException {
        if (Files.exists(target) && Files.mismatch(source, target) == -1) {
            return;
        }
        var fresh = target.resolveSibling(target.getFileName() + ".new");
        Files.copy(source, fresh, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
        Files.move(fresh, target, StandardCopyOption.ATOMIC_MOVE);
    }

    /// Unpacks Netty's epoll library. Netty would otherwise unpack it at each start, which needs a writable temporary directory.
    private void nativeLibraries(Program program) throws IOException {
        var directory = Files.createDirectories(dist.resolve("native"));
        for (var jar : program.jars.values()) {
            try (var file = new JarFile(jar.toFile())) {
                for (var entry : file.stream().filter(e -> e.getName().startsWith("META-INF/native/")).toList()) {
                    if (!runtime.canLoad(entry.getName())) {
                        continue;
                    }
                    var unpacked = top.resolve("target").resolve(Path.of(entry.getName()).getFileName());
                    Files.copy(file.getInputStream(entry), unpacked, StandardCopyOption.REPLACE_EXISTING);
                    replace(unpacked, directory.resolve(unpacked.getFileName()));
                }
            }
        }
    }

    /// The commit of the sources, or nothing if it is unknown. It is in the launchers, so that a new commit alone changes no jar or cache.
    private String commit() throws IOException, InterruptedException {
        var commit = Files.readString(top.resolve("raftd/dist/commit")); // 'git archive' fills it in
        if (Files.exists(top.resolve(".git"))) {
            var git = new ProcessBuilder("sh", "-c", "git describe --always --abbrev=12 --exclude='*' --dirty=-modified")
                    .directory(top.toFile()).redirectError(ProcessBuilder.Redirect.DISCARD).start();
            commit = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            git.waitFor();
        }
        var known = Pattern.compile("([0-9a-f]{12})[0-9a-f]*(-modified|)").matcher(commit.strip());
        return known.matches() ? known.group(1) + known.group(2) : "";
    }

    private void launcher(Program program, String commit, Set<String> options) throws IOException {
        var locale = runtime.locale();
        script(program.name, text -> JavaRuntime.keepOnly(options, text.replace("@cache@", program.cache).replace("@access@", ACCESS)
                .replace("@aot@", PORTABLE + " " + MAPPED).replace("@picocli@", PICOCLI).replace("@commit@", commit)
                .replace("@locale@", locale)));
    }

    /// Replaces the script by renaming, because a shell reads a script while it runs it.
    private void script(String name, UnaryOperator<String> edit) throws IOException {
        var bin = Files.createDirectories(dist.resolve("bin"));
        var fresh = bin.resolve(name + ".new");
        Files.writeString(fresh, edit.apply(Files.readString(top.resolve("raftd/dist/bin").resolve(name))));
        Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.move(fresh, bin.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private void licenses() throws IOException {
        var texts = dist.resolve("licenses");
        delete(texts);
        Files.createDirectories(texts);
        for (var jar : list(lib)) {
            var library = jar.getFileName().toString().replaceFirst("(-[0-9].*)?\\.jar$", "");
            if (jar.toString().endsWith(".jar") && !OWN.contains(library)) {
                Files.writeString(texts.resolve(library + ".txt"), license(jar, library));
            }
        }
    }

    /// Returns the license texts in the jar. If it has none, returns the text in src/dist/licenses whose file name is a prefix of the
    /// library's name. Libraries listed in apache-2.0.txt have the same license as this project.
    private String license(Path jar, String library) throws IOException {
        var found = new StringBuilder();
        try (var file = new JarFile(jar.toFile())) {
            for (var name : List.of("META-INF/LICENSE", "META-INF/LICENSE.txt", "META-INF/NOTICE")) {
                var entry = file.getEntry(name);
                if (entry != null) {
                    found.append(new String(file.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8)).append("\n");
                }
            }
        }
        if (!found.isEmpty()) {
            return found.toString();
        }
        var licenseTexts = top.resolve("raftd/dist/licenses");
        for (var text : list(licenseTexts)) {
            if (library.startsWith(text.getFileName().toString().replace(".txt", ""))) {
                return Files.readString(text);
            }
        }
        if (Files.readAllLines(licenseTexts.resolve("apache-2.0.txt")).stream().anyMatch(library::startsWith)) {
            return Files.readString(top.resolve("LICENSE"));
        }
        throw new IOException(jar.getFileName() + " has no license text; add it to " + licenseTexts);
    }

    private void documents() throws IOException {
        for (var name : List.of("LICENSE", "README.md", "ARCHITECTURE.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md",
                "common/README.md", "raftd/dist/alerts.yml", "raftd/dist/grafana-dashboard.json")) {
            var target = dist.resolve(MONITORING.getOrDefault(name, name));
            Files.createDirectories(target.getParent());
            replace(top.resolve(name), target);
        }
        for (var name : List.of("docs", "man", "completions", "common/raft/src/example")) {
            delete(dist.resolve(name));
            if (Files.isDirectory(top.resolve(name))) {
                copy(top.resolve(name), dist.resolve(name));
            }
        }
        try (var files = Files.walk(dist.resolve("docs"))) {
            for (var page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
                var text = Files.readString(page);
                for (var place : MONITORING.entrySet()) {
                    text = text.replace("/" + place.getKey() + ")", "/" + place.getValue() + ")");
                }
                Files.writeString(page, text);
            }
        }
    }

    private static void copy(Path tree, Path target) throws IOException {
        Files.createDirectories(target.getParent());
        try (var files = Files.walk(tree)) {
            for (var file : files.toList()) {
                Files.copy(file, target.resolve(tree.relativize(file)));
            }
        }
    }

    private void train(Program... programs) throws IOException, InterruptedException {
        System.out.println("Training the start-up caches on a local cluster");
        for (var program : programs) {
            Files.deleteIfExists(lib.resolve(program.cache)); // the launcher would use it
        }
        var work = Files.createTempDirectory("raftd-training");
        var cleanedUp = interruptAtShutdown(Thread.currentThread());
        try (var training = new Training(dist.resolve("bin"), work)) {
            training.run();
            for (var program : programs) {
                if (Files.exists(training.cache(program.name))) {
                    replace(training.cache(program.name), lib.resolve(program.cache));
                } else {
                    System.out.println(program.name + " has no AOT cache; the next build trains it again");
                }
            }
        } finally {
            try {
                delete(work);
            } finally {
                cleanedUp.complete(null);
            }
        }
    }

    /// Ctrl-C interrupts the thread, and the JVM then waits for the returned future.
    private static CompletableFuture<Void> interruptAtShutdown(Thread thread) {
        var done = new CompletableFuture<Void>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            thread.interrupt();
            done.join();
        }));
        return done;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    static void delete(Path tree) throws IOException {
        if (Files.exists(tree)) {
            try (var files = Files.walk(tree)) {
                for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
