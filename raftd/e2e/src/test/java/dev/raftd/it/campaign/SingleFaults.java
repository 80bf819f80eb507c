package dev.raftd.it.campaign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.api.Paths;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;

/// A cluster of three members that the tests of one class share, and into which each injects one fault.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SingleFaults {
    static final long DISK_BYTES = 256L << 20;
    private static final Path LOGS = Path.of(System.getProperty("top.dir"), "raftd/e2e/target/campaign/faults");

    final SplittableRandom random = new SplittableRandom(1);
    final Workspace workspace;
    final Capabilities capabilities;
    final Network network;
    final CampaignCluster cluster;
    final List<Fault.ActiveFault> activeFaults = new ArrayList<>();
    String name;
    int count;

    SingleFaults(String logName, List<String> options) throws IOException {
        workspace = new Workspace();
        capabilities = Capabilities.of(workspace);
        network = capabilities.network(workspace);
        cluster = new CampaignCluster(capabilities.environment(workspace, network, capabilities.volumes(DISK_BYTES), logs(logName)), 3,
                options);
        name = "";
    }

    static Path logs(String cluster) throws IOException {
        return Files.createDirectories(LOGS.resolve(cluster));
    }

    @AfterAll
    void stopCluster() throws IOException {
        try (workspace; network) {
            cluster.close();
        }
    }

    @BeforeEach
    void awaitServing(TestInfo test) {
        name = test.getTestMethod().orElseThrow().getName();
        cluster.awaitServing(name);
    }

    /// Ends the faults that a failed test left active.
    @AfterEach
    void endFaults() throws Exception {
        for (Fault.ActiveFault activeFault : List.copyOf(activeFaults)) {
            end(activeFault);
        }
        for (Host host : cluster.hosts()) {
            if (!host.member.isRunning()) {
                host.start();
            }
        }
    }

    /// Injects a fault, or skips the test where that is not supported.
    Fault.ActiveFault begin(Fault fault, Host victim) throws Exception {
        String reason = fault.check().whyUnsupported(victim);
        assumeTrue(reason == null, fault.name() + ": " + reason);
        Fault.ActiveFault activeFault = fault.injector().inject(cluster, victim, random).activeFault();
        activeFaults.add(activeFault);
        return activeFault;
    }

    void end(Fault.ActiveFault activeFault) throws Exception {
        activeFaults.remove(activeFault);
        activeFault.end();
    }

    void put(Host host, String value) {
        cluster.await(host + " to write " + value, () -> host.member.put(name, value, name + "-" + value).statusCode() == 200);
    }

    /// Writes new keys, each with its name as its value, and returns them once this member has acknowledged them.
    List<String> acknowledged(Host host, int writes) {
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < writes; i++) {
            String key = name + "-" + count++;
            cluster.await(host + " to write " + key, () -> host.member.put(key, key, key).statusCode() == 200);
            keys.add(key);
        }
        return keys;
    }

    void assertReadable(Host host, List<String> keys) throws Exception {
        cluster.awaitServing(host, name + "-readable-" + count++);
        for (String key : keys) {
            assertThat(host.member.get(Paths.KV + "/" + key).body()).as(key + " at " + host).contains("\"value\":\"" + key + "\"");
        }
    }

    /// Writes until the member exits.
    void awaitExit(Host victim, int status) {
        cluster.await(victim + " to exit", () -> {
            tryToPut(victim, "x");
            return victim.exit() != null;
        });
        assertThat(Objects.requireNonNull(victim.exit()).status()).isEqualTo(status);
    }

    HttpResponse<String> tryToPut(Host host, String value) throws InterruptedException {
        try {
            String key = name + "-" + count++;
            return host.member.put(key, value, key);
        } catch (IOException e) {
            return null; // it has exited, or does not respond in time
        }
    }
}
