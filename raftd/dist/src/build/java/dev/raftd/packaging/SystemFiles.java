package dev.raftd.packaging;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What the distribution needs from the operating system, with the paths that it has on Debian.
///
/// @param files        the programs, libraries and locale for the image
/// @param owners       the packages that `files` come from
/// @param dependencies the `Depends` of the distribution's machine code
record SystemFiles(List<Path> files, List<Owner> owners, List<String> dependencies) {
    /// The launchers run the first four. `raftctl` runs `stty` to read a password, and `kubectl cp` runs `tar` and `test`. With the
    /// others, an operator can examine and clean a volume.
    private static final List<Path> PROGRAMS = Stream.of("/bin/sh", "/usr/bin/dirname", "/usr/bin/readlink", "/usr/bin/env", "/bin/stty",
            "/bin/tar", "/usr/bin/test", "/bin/cat", "/usr/bin/du", "/bin/ls", "/bin/mkdir", "/bin/mv", "/bin/rm", "/bin/sleep")
            .map(Path::of).toList();
    /// Without a locale, Java reads arguments and file names as ASCII.
    private static final Path LOCALE = Path.of("/usr/lib/locale/C.utf8");
    /// Before version 2.34, the C library loads these to resolve names.
    private static final List<String> RESOLVERS = List.of("libnss_files.so.2", "libnss_dns.so.2", "libresolv.so.2");
    private static final Pattern SYMBOL_VERSION = Pattern.compile("GLIBC_2\\.(\\d+)");

    /// An installed Debian package.
    record Owner(String name, String version, String source) {
        Path copyright() {
            return Path.of("/usr/share/doc", name, "copyright");
        }
    }

    static SystemFiles of(Release release) throws IOException, InterruptedException {
        if (!Files.exists(release.system(Path.of("/var/lib/dpkg/status")))) {
            throw new IOException("the image takes its C library from Debian's packages, but " + release.root() + " has none; build the "
                    + "packages on Debian or Ubuntu; for another processor, run '.ci/install-tools --arm64', or set cross.root");
        }
        List<Path> machineCode = machineCode(release.dist());
        NavigableSet<Path> libraries = libraries(release, machineCode);
        List<String> dependencies = new ArrayList<>();
        for (Owner owner : owners(release, libraries)) {
            dependencies.add(owner.name().equals("libc6") ? "libc6 (>= 2." + glibcMinorVersion(machineCode) + ")" : owner.name());
        }

        List<Path> programs = new ArrayList<>();
        for (Path program : PROGRAMS) {
            programs.add(release.system(program));
        }
        libraries.addAll(libraries(release, programs));
        NavigableSet<Path> files = new TreeSet<>(libraries);
        for (Path resolver : libraries.stream().flatMap(library -> RESOLVERS.stream().map(library::resolveSibling)).toList()) {
            if (Files.exists(release.system(resolver))) {
                files.add(resolver);
            }
        }
        files.addAll(PROGRAMS);
        files.add(LOCALE);
        return new SystemFiles(List.copyOf(files), owners(release, files), List.copyOf(dependencies));
    }

    private static List<Path> machineCode(Path dist) throws IOException {
        List<Path> found = new ArrayList<>(FileTree.files(dist.resolve("native")));
        for (Path file : FileTree.files(dist.resolve("runtime"))) {
            if (Elf.isElf(file)) {
                found.add(file);
            }
        }
        return found;
    }

    /// The system's loader and libraries that these files need, directly or not.
    private static NavigableSet<Path> libraries(Release release, List<Path> files) throws IOException {
        Set<String> bundled = files.stream().map(file -> file.getFileName().toString()).collect(Collectors.toSet());
        NavigableSet<Path> found = new TreeSet<>();
        for (Deque<Path> open = new ArrayDeque<>(files); !open.isEmpty();) {
            Elf user = Elf.of(open.remove());
            for (String name : user.needed()) {
                if (!bundled.contains(name)) {
                    Path library = find(release, name, user.machine());
                    if (found.add(library)) {
                        open.add(release.system(library));
                    }
                }
            }
        }
        return found;
    }

    /// Debian has a directory of libraries for each processor.
    private static Path find(Release release, String name, int machine) throws IOException {
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(release.system(Path.of("/lib")), "*-linux-*")) {
            for (Path directory : directories) {
                Path library = Path.of("/lib").resolve(directory.getFileName()).resolve(name);
                Path file = release.system(library);
                if (Files.exists(file) && Elf.isElf(file) && Elf.of(file).machine() == machine) {
                    return library;
                }
            }
        }
        throw new IOException(release.root() + " has no " + name + " for " + release.architecture()
                + "; install its package there, or correct cross.root");
    }

    private static int glibcMinorVersion(List<Path> machineCode) throws IOException {
        NavigableSet<Integer> versions = new TreeSet<>();
        for (Path file : machineCode) {
            SYMBOL_VERSION.matcher(Files.readString(file, ISO_8859_1)).results().forEach(m -> versions.add(Integer.valueOf(m.group(1))));
        }
        return Collections.max(versions);
    }

    private static List<Owner> owners(Release release, NavigableSet<Path> files) throws IOException, InterruptedException {
        String database = "--admindir=" + release.system(Path.of("/var/lib/dpkg"));
        // dpkg knows a file either in /lib or in /usr/lib, although one directory is a link to the other.
        List<String> patterns = new ArrayList<>(List.of("dpkg-query", database, "--search"));
        for (Path file : files) {
            patterns.add("*/" + release.root().relativize(release.system(file).toRealPath()).toString().replaceFirst("^usr/", ""));
        }
        List<String> query = new ArrayList<>(
                List.of("dpkg-query", database, "--show", "--showformat=${Package} ${Version} ${source:Package}\\n"));
        output(patterns).lines().filter(line -> line.matches("\\S+: /(usr/)?(s?bin|lib\\w*)/.*"))
                .map(line -> line.substring(0, line.indexOf(": "))).distinct().sorted().forEach(query::add);
        return output(query).lines().map(line -> line.split(" ")).map(fields -> new Owner(fields[0], fields[1], fields[2])).toList();
    }

    private static String output(List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("LC_ALL", "C");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", command) + " failed: " + output);
        }
        return output;
    }
}
