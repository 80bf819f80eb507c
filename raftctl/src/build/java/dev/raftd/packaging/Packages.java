package dev.raftd.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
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
final class Packages {
    private final Release release;
    private final Path out;
    private final Path work;

    private Packages(Release release) {
        this.release = release;
        this.out = release.top().resolve("target/packages");
        this.work = release.top().resolve("raftctl/target/packaging");
    }

    public static void main(String[] args) throws Exception {
        new Packages(new Release(Path.of(args[0]).toRealPath(), Path.of(args[1]).toRealPath(), args[2], Instant.parse(args[3]))).write();
    }

    private void write() throws Exception {
        for (Path directory : List.of(out, work)) {
            delete(directory);
            Files.createDirectories(directory);
        }
        SystemFiles system = SystemFiles.of(release.dist());
        String name = "raftd-" + release.version();
        String architecture = Release.architecture();
        chart().writeCompressedTar(out.resolve(name + ".tgz"));
        for (String suffix : List.of(".jar", "-sources.jar", "-javadoc.jar")) {
            String jar = "common-" + release.version() + suffix;
            Files.copy(release.top().resolve("common/target").resolve(jar), out.resolve(jar));
        }
        Sbom.write(release, system, out.resolve(name + ".cdx.json"));
        inParallel(
                () -> new FileTree(work, release.time()).copy(name, release.dist())
                        .writeCompressedTar(out.resolve(name + "-linux-" + architecture + ".tar.gz")),
                () -> new DebianPackage(release, system, work)
                        .write(out.resolve("raftd_" + release.version() + "_" + architecture + ".deb")),
                () -> new ContainerImage(release, system, work).write(out.resolve(name + "-" + architecture + ".oci.tar")));
        Checksums.write(out);
        delete(work);
    }

    /// The chart selects the nodes that can run this build's image.
    private FileTree chart() throws IOException {
        Path sources = release.deploy("chart/raftd");
        String values = Files.readString(sources.resolve("values.yaml")).replace("architecture: amd64",
                "architecture: " + Release.architecture());
        return new FileTree(work, release.time()).copy("raftd", sources).text("raftd/values.yaml", FileTree.READABLE, values);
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
