package dev.raftd.packaging;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.cloud.tools.jib.api.Containerizer;
import com.google.cloud.tools.jib.api.Jib;
import com.google.cloud.tools.jib.api.TarImage;
import com.google.cloud.tools.jib.api.buildplan.AbsoluteUnixPath;
import com.google.cloud.tools.jib.api.buildplan.FileEntriesLayer;
import com.google.cloud.tools.jib.api.buildplan.FilePermissions;
import com.google.cloud.tools.jib.api.buildplan.ImageFormat;
import com.google.cloud.tools.jib.api.buildplan.Platform;
import com.google.cloud.tools.jib.api.buildplan.Port;
import com.google.cloud.tools.jib.tar.TarExtractor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/// Writes the image as an OCI archive, without a base image: the distribution, and the few files that it needs from Debian.
///
/// The image names no user, like etcd's: kubeadm's manifest names none either, and only root can read its keys.
final class ContainerImage {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String INDEX_TYPE = "application/vnd.oci.image.index.v1+json";
    private static final String HOME = "opt/raftd";
    private static final String DATA = "var/lib/raftd";

    private final Release release;
    private final SystemFiles system;
    private final Path work;

    ContainerImage(Release release, SystemFiles system, Path work) {
        this.release = release;
        this.system = system;
        this.work = work;
    }

    void write(Path file) throws Exception {
        Path built = work.resolve("jib.tar");
        Path cache = work.resolve("jib-cache");
        Jib.fromScratch().setFormat(ImageFormat.OCI)
                .setPlatforms(Set.of(new Platform(release.architecture(), "linux")))
                .setCreationTime(release.time())
                .addFileEntriesLayer(layer("system", systemFiles()))
                .addFileEntriesLayer(layer("raftd", programs()))
                .addEnvironmentVariable("PATH", "/usr/local/bin:/usr/bin:/bin")
                .addEnvironmentVariable("LANG", "C.UTF-8")
                .setEntrypoint("raftd").setProgramArguments("etcd")
                .setWorkingDirectory(AbsoluteUnixPath.get("/" + DATA))
                .addExposedPort(Port.tcp(2379)).addExposedPort(Port.tcp(2380))
                .addLabel("org.opencontainers.image.title", "raftd")
                .addLabel("org.opencontainers.image.version", release.version())
                .containerize(Containerizer.to(TarImage.at(built).named(name())).setOfflineMode(true).setToolName("raftd")
                        .setBaseImageLayersCache(cache).setApplicationLayersCache(cache));
        Path layout = layout();
        TarExtractor.extract(built, layout);
        nameForEveryEngine(layout);
        new FileTree(work, release.time()).copy("", layout).writeTar(file);
    }

    /// Writes one image for the processors of these images, which must have been written. An engine takes the one that it can run.
    static void writeCombined(List<ContainerImage> images, Path work, Path file) throws IOException {
        ContainerImage first = images.getFirst();
        FileTree tree = new FileTree(work, first.release.time()).copy("oci-layout", first.layout().resolve("oci-layout"));
        ObjectNode list = JSON.createObjectNode().put("schemaVersion", 2).put("mediaType", INDEX_TYPE);
        for (ContainerImage image : images) {
            tree.copy("blobs", image.layout().resolve("blobs"));
            ObjectNode manifest = image.index().withObject("/manifests/0").without("annotations");
            manifest.putObject("platform").put("architecture", image.release.architecture()).put("os", "linux");
            list.withArrayProperty("manifests").add(manifest);
        }
        Path written = work.resolve("images.json");
        JSON.writeValue(written.toFile(), list);
        JsonNode index = first.index();
        ObjectNode entry = index.withObject("/manifests/0").put("mediaType", INDEX_TYPE)
                .put("digest", "sha256:" + Checksums.sha256(written)).put("size", Files.size(written));
        tree.copy(blob(entry), written).text("index.json", FileTree.READABLE, index.toString()).writeTar(file);
    }

    private Path layout() {
        return work.resolve("layout");
    }

    private JsonNode index() throws IOException {
        return JSON.readTree(layout().resolve("index.json").toFile());
    }

    private String name() {
        return "raftd:" + release.version();
    }

    private FileTree systemFiles() throws IOException {
        FileTree tree = new FileTree(work, release.time());
        for (Path file : system.files()) {
            tree.copy(withoutRoot(file), release.system(file));
        }
        for (SystemFiles.Owner owner : system.owners()) {
            tree.copy(withoutRoot(owner.copyright()), release.system(owner.copyright()));
            // Vulnerability scanners look here in an image without dpkg.
            tree.text("var/lib/dpkg/status.d/" + owner.name(), FileTree.READABLE, "Package: " + owner.name()
                    + "\nStatus: install ok installed\nVersion: " + owner.version() + "\nSource: " + owner.source() + "\n");
        }
        for (String path : List.of("usr/share/common-licenses", "etc/os-release")) {
            tree.copy(path, release.system(Path.of("/" + path)));
        }
        tree.copy("etc", release.deploy("image/etc"));
        List.of("dev", "proc", "sys").forEach(name -> tree.directory(name, FileTree.EXECUTABLE));
        // A new volume gets the mode of its mount point, so any user can write to it.
        return tree.directory("tmp", 0777).directory(DATA, 0777);
    }

    private FileTree programs() throws IOException {
        return new FileTree(work, release.time()).copy(HOME, release.dist()).copy("usr/local/bin", release.deploy("image/bin"));
    }

    private FileEntriesLayer layer(String name, FileTree tree) {
        FileEntriesLayer.Builder layer = FileEntriesLayer.builder().setName(name);
        for (FileTree.Item item : tree.items()) {
            Path source = switch (item) {
                case FileTree.Regular file -> file.source();
                case FileTree.Directory _ -> work; // jib takes only the file type from it
                case FileTree.Link _ -> throw new IllegalArgumentException("jib cannot write the symbolic link " + item.path());
            };
            layer.addEntry(source, AbsoluteUnixPath.get("/" + item.path()),
                    FilePermissions.fromOctalString(Integer.toOctalString(item.mode())), release.time());
        }
        return layer.build();
    }

    /// Adds what `docker save` writes besides the OCI layout. containerd and Podman take the image's full name from an annotation, and
    /// Docker's classic image store reads only `manifest.json`.
    private void nameForEveryEngine(Path layout) throws IOException {
        JsonNode index = index();
        ObjectNode image = index.withObject("/manifests/0");
        image.putObject("annotations").put("io.containerd.image.name", "docker.io/library/" + name())
                .put("org.opencontainers.image.ref.name", release.version());
        JSON.writeValue(layout.resolve("index.json").toFile(), index);

        JsonNode manifest = JSON.readTree(layout.resolve(blob(image)).toFile());
        ObjectNode docker = JSON.createObjectNode().put("Config", blob(manifest.required("config")));
        docker.putArray("RepoTags").add(name());
        ArrayNode layers = docker.putArray("Layers");
        manifest.required("layers").forEach(layer -> layers.add(blob(layer)));
        JSON.writeValue(layout.resolve("manifest.json").toFile(), List.of(docker));
    }

    private static String blob(JsonNode descriptor) {
        return "blobs/" + descriptor.required("digest").asText().replace(':', '/');
    }

    private static String withoutRoot(Path file) {
        return file.toString().substring(1);
    }
}
