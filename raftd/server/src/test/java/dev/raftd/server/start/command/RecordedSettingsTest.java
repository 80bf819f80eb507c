package dev.raftd.server.start.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.lifecycle.archive.ArchiveSettings;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.MemberConfig;
import dev.raftd.server.start.settings.StorageConfig;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/// Command lines, variables and files keep giving the configuration in `settings.txt`, which explains its own format.
final class RecordedSettingsTest {
    private static final Map<String, String> PLAIN = Map.of("start", "start --id=1", "etcd", "etcd");

    @TempDir
    static Path dir;

    @BeforeAll
    static void createMember() {
        try (DataDir data = DataDir.open(RealDisk.open(dir.resolve("member-7")), new Identity(7, 42))) {
            CrashRecovery.open(data, new LogConfig(64 << 10, 0, 0)).log().close();
        }
    }

    static Stream<String> cases() throws IOException {
        try (InputStream in = RecordedSettingsTest.class.getResourceAsStream("settings.txt")) {
            return Stream.of(new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n\\$ ")).skip(1);
        }
    }

    @ParameterizedTest
    @MethodSource("cases")
    void theConfigurationIsAsRecorded(String text) throws Exception {
        List<String> result;
        try {
            result = differences(text);
        } catch (UsageException | CommandLine.ParameterException e) {
            result = List.of("rejected");
        }
        assertThat(result).as(text).isEqualTo(lines(text, "  "));
    }

    private static List<String> lines(String text, String prefix) {
        return text.lines().filter(line -> line.startsWith(prefix)).map(line -> line.substring(prefix.length())).toList();
    }

    static List<String> differences(String text) throws Exception {
        Files.write(dir.resolve("file"), lines(text, "| "));
        String line = text.lines().findFirst().orElseThrow();
        List<String> values = new ArrayList<>(values(line));
        if (!PLAIN.containsValue(line)) {
            values.removeAll(values(PLAIN.get(Stream.of(line.split(" ")).filter(PLAIN::containsKey).findFirst().orElseThrow())));
        }
        return values;
    }

    private static List<String> values(String line) throws Exception {
        List<String> words = new ArrayList<>(List.of(line.replace("$DIR", dir.toString()).split(" ")));
        Map<String, String> environment = new HashMap<>();
        while (words.getFirst().contains("=")) {
            String[] variable = words.removeFirst().split("=", 2);
            environment.put(variable[0], variable[1]);
        }
        SettingsCommand command = words.getFirst().equals("start") ? new StartCommand(environment) : new EtcdCommand(environment);
        Main.commandLine(List.of(command)).parseArgs(words.toArray(String[]::new));
        return values(command.config()).stream().map(value -> value.replace(dir.toString(), "$DIR")).toList();
    }

    /// A line for each value.
    static List<String> values(MemberConfig config) throws ReflectiveOperationException {
        List<String> values = new ArrayList<>();
        for (Map.Entry<String, Object> part : parts(config).entrySet()) {
            flatten(part.getKey(), part.getValue(), values);
        }
        return values;
    }

    private static Map<String, Object> parts(MemberConfig config) {
        long heap = MemoryPlan.processHeapBytes();
        var history = config.storage().history();
        StorageConfig.StoreSize size = config.storage().size();
        ArchiveSettings backup = config.backup();
        Map<String, Object> parts = new TreeMap<>();
        parts.put("id", config.id());
        parts.put("name", config.name());
        parts.put("site", config.site());
        parts.put("peers", config.cluster().peers());
        parts.put("join", config.cluster().join());
        parts.put("token", config.cluster().token());
        var repair = config.cluster().repair();
        parts.put("repair", repair == null ? null : List.of(repair.peerUrl(), repair.limit(), repair.rejoins()));
        parts.put("launch", List.of(config.cluster().launch().byName(), config.cluster().launch().key(), config.cluster().launch().listed(),
                config.cluster().launch().token()));
        parts.put("s3", config.cluster().launch().s3());
        parts.put("listen.clients", config.listeners().clients());
        parts.put("listen.peers", config.listeners().peers());
        parts.put("listen.metrics", config.listeners().metrics());
        parts.put("advertised", config.listeners().advertised());
        parts.put("hosts", config.listeners().hosts());
        parts.put("origins", config.listeners().origins());
        parts.put("timing", config.timing());
        parts.put("dataDir", config.storage().dataDir());
        parts.put("fsync", config.storage().fsync());
        parts.put("tuning", config.storage().tuning());
        parts.put("snapshotEntries", config.storage().snapshotEntries());
        parts.put("features", config.storage().features());
        parts.put("history", List.of(history.time(), history.revisions(), history.isDefault()));
        parts.put("quota", orMachine(size.quotaBytes(),
                MemoryPlan.defaultQuotaBytes(heap, RealDisk.totalBytes(config.storage().dataDir()))));
        parts.put("raisesAlarm", size.raisesAlarm());
        parts.put("index", orMachine(size.indexBytesMax(), MemoryPlan.defaultIndexBytes(heap)));
        HttpConfig.Connections connections = config.limits().connections();
        parts.put("connections", List.of(orMachine(connections.max(), MemoryPlan.defaultConnectionsMax(heap)),
                orMachine(connections.perAddressMax(), HttpConfig.Connections.defaultPerAddress(connections.max()))));
        parts.put("keepalive", List.of(connections.keepalive().interval(), connections.keepalive().timeout()));
        parts.put("requests", config.limits().requests());
        parts.put("services", config.limits().services());
        parts.put("streams", config.limits().streamsMax());
        parts.put("auth", config.security().auth());
        parts.put("audit", config.security().audit());
        parts.put("tls", config.security().tls());
        parts.put("backup", backup == null ? null : List.of(backup.target().location(), backup.retention()));
        var follow = config.follow();
        parts.put("follow", Arrays.asList(follow.urls(), follow.tls().verification().authorities(), follow.login()));
        parts.put("recording", config.recording());
        parts.put("process", config.process());
        return parts;
    }

    private static Object orMachine(long value, long ofMachine) {
        return value == ofMachine ? "by machine" : value;
    }

    private static void flatten(String name, Object value, List<String> values) throws ReflectiveOperationException {
        if (value instanceof Record && value.getClass().getRecordComponents().length > 0) {
            for (RecordComponent component : value.getClass().getRecordComponents()) {
                flatten(name + "." + component.getName(), component.getAccessor().invoke(value), values);
            }
        } else {
            String text = text(value).replace(Path.of("").toAbsolutePath() + "/", "$PWD/");
            values.add((name + " = " + text).strip());
        }
    }

    private static String text(Object value) {
        return switch (value) {
            case Address address -> address.url();
            case Map<?, ?> map -> text(map.entrySet());
            case Map.Entry<?, ?> entry -> entry.getKey() + "=" + text(entry.getValue());
            case Set<?> set -> set.stream().map(RecordedSettingsTest::text).sorted().toList().toString();
            case Collection<?> list -> list.stream().map(RecordedSettingsTest::text).toList().toString();
            case null, default -> String.valueOf(value);
        };
    }
}
