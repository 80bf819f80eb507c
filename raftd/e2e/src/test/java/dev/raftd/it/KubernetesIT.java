package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.Paths;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A Kubernetes API server that stores its objects in raftd instead of etcd.
@Tag("full")
@Tag("soak-programs")
final class KubernetesIT {
    private static final int OBJECTS = 60;
    private static final int PAGE = 25;
    private static final String NAMESPACES = "/api/v1/namespaces";
    private static final String MAPS = NAMESPACES + "/test/configmaps";

    /// Watches for new objects after a resource version and returns their names.
    private static List<String> watch(ApiServer api, String path, String version, int count) throws IOException, InterruptedException {
        List<String> names = new ArrayList<>();
        String from = version;
        while (names.size() < count) {
            try (Stream<String> lines = api.lines(path + "?watch=1&resourceVersion=" + from)) {
                Iterator<String> events = lines.iterator();
                while (names.size() < count && events.hasNext()) {
                    JsonNode event = Member.JSON.readTree(events.next());
                    if (event.at("/object/code").asInt() == 410) {
                        // after a long time without a leader, the API server lists all objects again and discards older changes
                        return names(api);
                    }
                    assertThat(event.path("type").asText()).as(event.toString()).isEqualTo("ADDED");
                    names.add(event.at("/object/metadata/name").asText());
                    from = event.at("/object/metadata/resourceVersion").asText();
                }
            }
        }
        return names;
    }

    private static String version(JsonNode list) {
        return list.at("/metadata/resourceVersion").asText();
    }

    /// Reads a list page by page.
    private static List<String> names(ApiServer api) throws IOException, InterruptedException {
        List<String> names = new ArrayList<>();
        String next = "";
        do {
            JsonNode page = api.get(MAPS + "?limit=" + PAGE + next);
            assertThat(page.path("items")).hasSizeLessThanOrEqualTo(PAGE);
            page.path("items").forEach(item -> names.add(item.at("/metadata/name").asText()));
            next = "&continue=" + page.at("/metadata/continue").asText();
        } while (!next.equals("&continue="));
        return names;
    }

    @Test
    @Timeout(300)
    @Tag("gate")
    void apiServerKeepsItsObjectsAndSeesEveryChangeWhenTheLeaderIsKilled(@TempDir Path dir) throws Exception {
        assumeInstalled();
        List<String> created = IntStream.range(0, OBJECTS).mapToObj(i -> String.format("map-%03d", i)).toList();
        try (RealCluster cluster = RealCluster.steady(dir, 3); ApiServer api = new ApiServer(dir, cluster)) {
            api.awaitReady();
            api.create(NAMESPACES, "test");
            String before = version(api.get(MAPS));
            for (String name : created) {
                if (name.equals(created.get(OBJECTS / 2))) {
                    cluster.awaitLeader().kill();
                }
                api.create(MAPS, name);
            }
            assertThat(names(api)).isEqualTo(created);
            assertThat(watch(api, MAPS, before, OBJECTS)).isEqualTo(created);
            RealCluster.await("the objects to be deleted", () -> api.status("DELETE", MAPS, "") == 200, api::log);
            assertThat(names(api)).isEmpty();
            assertThat(api.send("GET", "/metrics", "").body()).as("lists are consistent without reading all keys: raftd reports progress")
                    .containsPattern("apiserver_watch_cache_consistent_read_total\\{fallback=\"false\"[^}]*success=\"true\"}");
        }
    }

    /// The API server fills its cache with a single range, which is larger than 64 MiB here.
    @Test
    @Timeout(600)
    void apiServerRestartsWithManyLargeSecrets(@TempDir Path dir) throws Exception {
        assumeInstalled();
        String secrets = "/api/v1/namespaces/test/secrets";
        try (RealCluster cluster = RealCluster.steady(dir, 1)) {
            try (ApiServer api = new ApiServer(dir, cluster)) {
                api.awaitReady();
                api.create(NAMESPACES, "test");
                for (int i = 0; i < 100; i++) {
                    assertThat(api.status("POST", secrets,
                            "{\"metadata\":{\"name\":\"s" + i + "\"},\"data\":{\"k\":\"" + "eHh4".repeat(700_000 / 3) + "\"}}"))
                            .isEqualTo(201);
                }
            }
            try (ApiServer restarted = new ApiServer(dir, cluster)) {
                restarted.awaitReady();
                assertThat(restarted.get(secrets + "?resourceVersion=0&fieldSelector=metadata.name=s99").get("items")).hasSize(1);
            }
        }
    }

    @Test
    @Timeout(600)
    void apiServerWorksOnAMemberWithKubeadmsCertificatesAndFlags(@TempDir Path dir) throws Exception {
        assumeInstalled();
        KubeadmFiles kubeadm = new KubeadmFiles(dir);
        KubeadmFiles.EtcdPorts ports = KubeadmFiles.EtcdPorts.reserve();
        List<String> flags = kubeadm.etcdCommand(ports);
        assertThat(flags).contains("--client-cert-auth=true", "--peer-client-cert-auth=true");
        List<String> command = Dist.command("raftd", flags.toArray(String[]::new));
        try (Member probes = new Member(1, ports.probeUrl(), dir.resolve("log"), command, Map.of())) {
            probes.start();
            probes.awaitStartOrExit();
            try (ApiServer api = new ApiServer(dir, kubeadm.apiServerFlags(ports))) {
                api.awaitReady();
                api.create(NAMESPACES, "test");
                String before = version(api.get(MAPS));
                api.create(MAPS, "map");
                assertThat(watch(api, MAPS, before, 1)).containsExactly("map");
            }
            assertThat(probes.get("/readyz").statusCode()).isEqualTo(200);
            assertThat(probes.get("/livez").statusCode()).isEqualTo(200);
            assertThat(probes.get(Paths.STATUS).statusCode()).as("the port without TLS").isEqualTo(404);
            assertThat(probes.output()).doesNotContain("TLS with");
        }
    }

    private static void assumeInstalled() {
        KubernetesTools.assumeInstalled(ApiServer.PROGRAM, "kubeadm");
    }
}
