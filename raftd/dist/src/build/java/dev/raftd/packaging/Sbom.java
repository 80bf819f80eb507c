package dev.raftd.packaging;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Completes the CycloneDX list of libraries that Maven has written: adds the Java runtime and the image's Debian packages, and the hashes
/// of the jars as they are shipped.
final class Sbom {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern CLASSIFIER = Pattern.compile("classifier=([^&]+)");
    private static final Pattern SYSTEM_ID = Pattern.compile("(?m)^ID=\"?(\\w+)");

    private Sbom() {}

    static void write(Release release, SystemFiles system, Path file) throws IOException {
        Path libraries = release.top().resolve("target/libraries.cdx.json");
        if (!Files.exists(libraries)) {
            throw new IOException(libraries + " is missing; run Maven in the top directory, without --offline");
        }
        JsonNode bom = JSON.readTree(libraries.toFile());
        for (JsonNode library : bom.required("components")) {
            ((ObjectNode) library).putArray("hashes").addObject().put("alg", "SHA-256").put("content",
                    Checksums.sha256(jar(release, library)));
        }
        String java = release.jdk("JAVA_VERSION");
        add(bom, "platform", "openjdk", java, "pkg:generic/openjdk@" + java).put("publisher", release.jdk("IMPLEMENTOR"))
                .putArray("licenses").addObject().put("expression", "GPL-2.0-only WITH Classpath-exception-2.0");
        Matcher id = SYSTEM_ID.matcher(Files.readString(release.system(Path.of("/etc/os-release"))));
        String vendor = id.find() ? id.group(1) : "debian";
        for (SystemFiles.Owner owner : system.owners()) {
            add(bom, "library", owner.name(), owner.version(), "pkg:deb/" + vendor + "/" + owner.name() + "@"
                    + owner.version().replace("+", "%2B") + "?arch=" + release.architecture())
                    .put("description", "Only the image contains files of this package. Its license is in " + owner.copyright() + ".");
        }
        JSON.writerWithDefaultPrettyPrinter().writeValue(file.toFile(), bom);
    }

    private static Path jar(Release release, JsonNode library) {
        String name = library.required("name").asText();
        Matcher classifier = CLASSIFIER.matcher(library.required("purl").asText());
        String suffix = (classifier.find() ? "-" + classifier.group(1) : "") + ".jar";
        Path versioned = release.dist().resolve("lib").resolve(name + "-" + library.required("version").asText() + suffix);
        return Files.exists(versioned) ? versioned : versioned.resolveSibling(name + suffix);
    }

    /// Adds a component as a direct dependency of the product.
    private static ObjectNode add(JsonNode bom, String type, String name, String version, String purl) {
        ArrayNode dependencies = bom.withArray("/dependencies");
        for (JsonNode dependency : dependencies) {
            if (dependency.required("ref").equals(bom.requiredAt("/metadata/component/bom-ref"))) {
                dependency.withArrayProperty("dependsOn").add(purl);
            }
        }
        dependencies.addObject().put("ref", purl);
        return bom.withArrayProperty("components").addObject().put("type", type).put("bom-ref", purl).put("name", name)
                .put("version", version).put("purl", purl);
    }
}
