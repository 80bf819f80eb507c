package dev.raftd.it;

import static dev.raftd.it.BuiltPackages.file;
import static dev.raftd.it.BuiltPackages.output;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The tarball, the chart's archive, the library's jars, the SBOM and the checksums.
@Tag("full")
@Tag("soak-packages")
@Timeout(900)
final class PackagesIT {
    @TempDir
    Path dir;

    @Test
    void theTarballRunsAnywhereWithoutTheCheckout() throws Exception {
        Path tarball = file("*.tar.gz");
        String home = "/opt/my programs/raftd-" + BuiltPackages.version();
        String asNamelessUser = "cd /; setpriv --reuid 54321 --regid 54321 --clear-groups env -i PATH=/usr/bin ";
        try (PrivateMachine machine = PrivateMachine.withSystemd(dir)) {
            machine.shell("""
                    mkdir "/opt/my programs"
                    tar -xf %s -C "/opt/my programs"
                    ln -s "%s" "/opt/current version"
                    ln -s "../../opt/current version/bin/raftctl" /usr/bin/raftctl
                    """.formatted(machine.copy(tarball), home));

            assertThat(machine.shell(asNamelessUser + "raftctl --timeout 60s dev --members 1 <<<'put greeting hello\nget greeting'"))
                    .endsWith("\nhello\n");
            assertThat(machine.shell(asNamelessUser + "'" + home + "/bin/raftd' version"))
                    .isEqualTo(Dist.run("raftd", "version").out());
        }
    }

    @Test
    void theChecksumsCoverEveryFile() throws Exception {
        List<String> checked = output("env", "LC_ALL=C", "sh", "-c", "cd \"$0\" && sha256sum --check --strict SHA256SUMS",
                file("SHA256SUMS").getParent().toString()).lines().toList();

        assertThat(checked).hasSize(8).containsExactlyInAnyOrderElementsOf(list(BuiltPackages.DIRECTORY).stream()
                .map(file -> file.getFileName() + ": OK").filter(line -> !line.startsWith("SHA256SUMS")).toList());
    }

    @Test
    void theSbomListsExactlyTheShippedLibraries() throws Exception {
        JsonNode bom = new ObjectMapper().readTree(file("*.cdx.json").toFile());
        List<String> shipped = new ArrayList<>();
        for (Path jar : list(Dist.HOME.resolve("lib"))) {
            if (jar.toString().endsWith(".jar")) {
                shipped.add(HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar))));
            }
        }

        assertThat(bom.required("bomFormat").asText()).isEqualTo("CycloneDX");
        assertThat(bom.requiredAt("/metadata/component/version").asText()).isEqualTo(BuiltPackages.version());
        assertThat(bom.required("components").findValuesAsText("content")).containsExactlyInAnyOrderElementsOf(shipped);
        assertThat(bom.required("components").findValuesAsText("name")).contains("openjdk", "libc6", "coreutils");
    }

    @Test
    void theChartsArchiveHoldsTheChartOfThisVersion() throws Exception {
        output("tar", "-xf", file("*.tgz").toString(), "-C", dir.toString());

        output("diff", "--ignore-matching-lines=^  architecture:", "-r", dir.resolve("raftd").toString(),
                BuiltPackages.TOP.resolve("raftd/dist/chart/raftd").toString());
        assertThat(Files.readString(dir.resolve("raftd/Chart.yaml")).replace("\"", "").lines())
                .contains("version: " + BuiltPackages.version(), "appVersion: " + BuiltPackages.version());
    }

    @Test
    void theLibraryComesWithSourcesAndJavadoc() throws Exception {
        for (Map.Entry<String, String> jar : Map.of(".jar", ".class", "-sources.jar", ".java", "-javadoc.jar", ".html").entrySet()) {
            try (ZipFile zip = new ZipFile(file("raft-" + BuiltPackages.version() + jar.getKey()).toFile())) {
                assertThat(zip.stream().map(ZipEntry::getName)).contains("dev/raftd/raft/RawNode" + jar.getValue());
            }
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }
}
