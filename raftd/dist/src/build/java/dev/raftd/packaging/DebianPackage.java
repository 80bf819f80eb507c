package dev.raftd.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.vafer.jdeb.Console;
import org.vafer.jdeb.DebMaker;
import org.vafer.jdeb.PackagingException;
import org.vafer.jdeb.producers.DataProducerArchive;
import org.vafer.jdeb.utils.MapVariableResolver;

/// Writes the Debian package from the distribution and the files in `raftd/dist/debian`.
final class DebianPackage {
    private static final String HOME = "usr/lib/raftd/";
    private static final String DOC = "usr/share/doc/raftd/";
    /// The parts of the distribution that the programs need. The others are documents.
    private static final List<String> RUNNABLE = List.of("bin", "lib", "native", "runtime");
    private static final DateTimeFormatter CHANGELOG_DATE = DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss Z", Locale.US)
            .withZone(ZoneOffset.UTC);

    private final Release release;
    private final SystemFiles system;
    private final Path sources;
    private final Path contents;
    private final FileTree tree;

    DebianPackage(Release release, SystemFiles system, Path work) {
        this.release = release;
        this.system = system;
        this.sources = release.deploy("debian");
        this.contents = work.resolve("debian.tar");
        this.tree = new FileTree(work, release.time());
    }

    void write(Path file) throws IOException, PackagingException {
        addPrograms();
        addDocuments();
        tree.writeTar(contents);
        DebMaker maker = new DebMaker(new Warnings(), List.of(new DataProducerArchive(contents.toFile(), null, null, null)), List.of());
        maker.setControl(sources.resolve("control").toFile());
        maker.setResolver(new MapVariableResolver(Map.of("version", release.version(), "architecture", release.architecture(), "libraries",
                String.join(", ", system.dependencies()))));
        maker.setCompression("gzip");
        maker.setOutputTimestampMs(release.time().toEpochMilli());
        maker.setDeb(file.toFile());
        maker.validate();
        maker.makeDeb();
    }

    private void addPrograms() throws IOException {
        for (String name : RUNNABLE) {
            tree.copy(HOME + name, release.dist().resolve(name));
        }
        for (String program : List.of("raftd", "raftctl")) {
            tree.link("usr/bin/" + program, "../lib/raftd/bin/" + program);
            // A completion script is only sourced, so Debian wants it without "#!".
            tree.text("usr/share/bash-completion/completions/" + program, FileTree.READABLE,
                    Files.readString(release.dist().resolve("completions/" + program + ".bash")).replaceFirst("^#!.*\n", ""));
            tree.copy("usr/share/zsh/vendor-completions/_" + program, release.dist().resolve("completions/_" + program));
        }
        tree.link("usr/bin/raftd-kubeadm", "../lib/raftd/bin/raftd-kubeadm");
        tree.compressed("usr/share/man/man1/raftd-kubeadm.1", Files.readString(sources.resolve("raftd-kubeadm.1")));
        tree.copy("etc/raftd/raftd.yaml", sources.resolve("raftd.yaml"));
        tree.copy("usr/lib/systemd/system/raftd.service", sources.resolve("raftd.service"));
        tree.copy("usr/share/lintian/overrides/raftd", sources.resolve("lintian-overrides"));
    }

    private void addDocuments() throws IOException {
        for (Path file : FileTree.files(release.dist())) {
            Path path = release.dist().relativize(file);
            String part = path.getName(0).toString();
            if (part.equals("man")) {
                tree.compressed("usr/share/man/man1/" + file.getFileName(), Files.readString(file));
            } else if (!RUNNABLE.contains(part) && !part.equals("completions") && !part.equals("LICENSE")) {
                tree.copy(DOC + path, file);
            }
        }
        tree.copy(DOC + "copyright", sources.resolve("copyright"));
        tree.compressed(DOC + "NEWS", Files.readString(release.top().resolve("CHANGELOG.md")));
        tree.compressed(DOC + "changelog", Files.readString(sources.resolve("changelog")).replace("[[version]]", release.version())
                .replace("[[date]]", CHANGELOG_DATE.format(release.time())));
    }

    /// Prints only jdeb's warnings.
    private static final class Warnings implements Console {
        @Override
        public void debug(String message) {}

        @Override
        public void info(String message) {}

        @Override
        public void warn(String message) {
            System.err.println("jdeb: " + message);
        }
    }
}
