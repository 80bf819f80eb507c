package dev.raftd.packaging;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What the distribution needs from the operating system, and where the build machine has it.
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
    private static final Pattern LIBRARY = Pattern.compile("(?m)^\\t(?:\\S+ => )?(/.*) \\(0x");
    private static final Pattern SYMBOL_VERSION = Pattern.compile("GLIBC_2\\.(\\d+)");

    /// An installed Debian package.
    record Owner(String name, String version, String source) {
        Path copyright() {
            return Path.of("/usr/share/doc", name, "copyright");
        }
    }

    static SystemFiles of(Path dist) throws IOException, InterruptedException {
        if (!Files.exists(Path.of("/var/lib/dpkg/status"))) {
            throw new IOException("the image takes its C library from the build machine's Debian packages, but dpkg is not installed; "
                    + "build the packages on Debian or Ubuntu");
        }
        List<Path> machineCode = machineCode(dist);
        NavigableSet<Path> libraries = libraries(machineCode);
        libraries.removeIf(library -> library.normalize().startsWith(dist));
        List<String> dependencies = new ArrayList<>();
        for (Owner owner : owners(libraries)) {
            dependencies.add(owner.name().equals("libc6") ? "libc6 (>= 2." + glibcMinorVersion(machineCode) + ")" : owner.name());
        }

        libraries.addAll(libraries(PROGRAMS));
        NavigableSet<Path> files = new TreeSet<>(libraries);
        libraries.forEach(library -> RESOLVERS.stream().map(library::resolveSibling).filter(Files::exists).forEach(files::add));
        files.addAll(PROGRAMS);
        files.add(LOCALE);
        return new SystemFiles(List.copyOf(files), owners(files), List.copyOf(dependencies));
    }

    private static List<Path> machineCode(Path dist) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path file : FileTree.files(dist.resolve("runtime"))) {
            try (InputStream in = Files.newInputStream(file)) {
                if (new String(in.readNBytes(4), ISO_8859_1).equals("\177ELF")) {
                    found.add(file);
                }
            }
        }
        // Netty's library is for one processor; on others, the daemon does without it.
        if (Release.architecture().equals("amd64")) {
            found.addAll(FileTree.files(dist.resolve("native")));
        }
        return found;
    }

    private static NavigableSet<Path> libraries(List<Path> programs) throws IOException, InterruptedException {
        NavigableSet<Path> found = new TreeSet<>();
        Matcher line = LIBRARY.matcher(output(Stream.concat(Stream.of("ldd"), programs.stream().map(Path::toString)).toList()));
        while (line.find()) {
            found.add(Path.of(line.group(1)));
        }
        return found;
    }

    private static int glibcMinorVersion(List<Path> machineCode) throws IOException {
        NavigableSet<Integer> versions = new TreeSet<>();
        for (Path file : machineCode) {
            SYMBOL_VERSION.matcher(Files.readString(file, ISO_8859_1)).results().forEach(m -> versions.add(Integer.valueOf(m.group(1))));
        }
        return Collections.max(versions);
    }

    private static List<Owner> owners(NavigableSet<Path> files) throws IOException, InterruptedException {
        // dpkg knows a file either in /lib or in /usr/lib, although one directory is a link to the other.
        List<String> patterns = new ArrayList<>(List.of("dpkg-query", "--search"));
        for (Path file : files) {
            patterns.add("*" + file.toRealPath().toString().replaceFirst("^/usr/", "/"));
        }
        List<String> query = new ArrayList<>(List.of("dpkg-query", "--show", "--showformat=${Package} ${Version} ${source:Package}\\n"));
        output(patterns).lines().filter(line -> line.matches("\\S+: /(usr/)?(s?bin|lib\\w*)/.*"))
                .map(line -> line.substring(0, line.indexOf(": "))).distinct().sorted().forEach(query::add);
        return output(query).lines().map(line -> line.split(" ")).map(fields -> new Owner(fields[0], fields[1], fields[2])).toList();
    }

    private static String output(List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("LD_"));
        builder.environment().put("LC_ALL", "C");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", command) + " failed: " + output);
        }
        return output;
    }
}
