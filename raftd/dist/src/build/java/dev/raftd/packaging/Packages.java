package dev.raftd.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/// Writes `TOP/target/packages`. The build runs it with the JDK whose runtime is in the distribution:
///
///     java -cp TEST_CLASS_PATH Packages.java TOP DIST VERSION TIMESTAMP
///
/// With `-Dcross.jdk`, it also packages DIST-cross, with the Debian system in `-Dcross.root`.
final class Packages {
    /// The first one is for the processor of the build machine.
    private final List<Release> releases;
    private final Release own;
    private final String name;
    private final Path out;
    private final Path work;

    private Packages(List<Release> releases) {
        this.releases = releases;
        this.own = releases.getFirst();
        this.name = "raftd-" + own.version();
        this.out = own.top().resolve("target/packages");
        this.work = own.top().resolve("raftd/dist/target/packaging");
    }

    public static void main(String[] args) throws Exception {
        Path top = Path.of(args[0]).toRealPath();
        Instant time = Instant.parse(args[3]);
        List<Release> releases = new ArrayList<>(List.of(new Release(top, Path.of(args[1]).toRealPath(), Path.of("/"), args[2], time)));
        if (!System.getProperty("cross.jdk", "").isEmpty()) {
            Path root = top.resolve(System.getProperty("cross.root"));
            releases.add(new Release(top, Path.of(args[1] + "-cross").toRealPath(), Files.exists(root) ? root.toRealPath() : root, args[2],
                    time));
        }
        new Packages(releases).write();
    }

    private void write() throws Exception {
        for (Path directory : List.of(out, work)) {
            delete(directory);
            Files.createDirectories(directory);
        }
        chart().writeCompressedTar(out.resolve(name + ".tgz"));
        for (String suffix : List.of(".jar", "-sources.jar", "-javadoc.jar")) {
            String jar = "raft-" + own.version() + suffix;
            Files.copy(own.top().resolve("common/raft/target").resolve(jar), out.resolve(jar));
        }
        List<ContainerImage> images = new ArrayList<>();
        for (Release release : releases) {
            images.add(writeForProcessor(release));
        }
        if (images.size() > 1) {
            ContainerImage.writeCombined(images, work, out.resolve(name + ".oci.tar"));
        }
        Checksums.write(out);
        delete(work);
    }

    private ContainerImage writeForProcessor(Release release) throws Exception {
        String architecture = release.architecture();
        Path directory = Files.createDirectory(work.resolve(architecture));
        SystemFiles system = SystemFiles.of(release);
        Sbom.write(release, system, out.resolve(name + (release.equals(own) ? "" : "-" + architecture) + ".cdx.json"));
        ContainerImage image = new ContainerImage(release, system, directory);
        inParallel(
                () -> new FileTree(directory, release.time()).copy(name, release.dist())
                        .writeCompressedTar(out.resolve(name + "-linux-" + architecture + ".tar.gz")),
                () -> new DebianPackage(release, system, directory)
                        .write(out.resolve("raftd_" + release.version() + "_" + architecture + ".deb")),
                () -> image.write(out.resolve(name + "-" + architecture + ".oci.tar")));
        return image;
    }

    /// The chart selects the nodes that can run this build's image.
    private FileTree chart() throws IOException {
        Path sources = own.deploy("chart/raftd");
        String values = Files.readString(sources.resolve("values.yaml")).replace("architecture: amd64",
                "architecture: " + (releases.size() > 1 ? "\"\"" : own.architecture()));
        return new FileTree(work, own.time()).copy("raftd", sources).text("raftd/values.yaml", FileTree.READABLE, values);
    }

    private interface Job {
        void run() throws Exception;
    }

    /// Each job compresses the whole distribution, which keeps one core busy.
    private static void inParallel(Job... jobs) throws Exception {
        List<Callable<Job>> calls = Stream.of(jobs).<Callable<Job>>map(job -> () -> {
            job.run();
            return job;
        }).toList();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Job> result : threads.invokeAll(calls)) {
                result.get();
            }
        }
    }

    private static void delete(Path tree) throws IOException {
        if (Files.exists(tree)) {
            try (Stream<Path> files = Files.walk(tree)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
