package dev.raftd.it.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.Bytes;
import dev.raftd.api.HistoryResponse;
import dev.raftd.api.KeyChange;
import dev.raftd.api.KeyValue;
import dev.raftd.it.model.ModelledStore.Answer;
import dev.raftd.it.model.StoreModel.Write;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `history` lists every change of a key that a compaction has kept.
@Tag("gate")
@Tag("soak-commands")
final class HistoryModelIT {
    private static ModelledStore store;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        store = new ModelledStore(dir);
    }

    @AfterAll
    static void stop() {
        store.close();
    }

    /// Puts with and without a lease, deletions, and ends of leases. Other keys change in between.
    private static void change(String key, int count, IntFunction<Bytes> values) {
        Bytes name = Bytes.utf8(key);
        long lease = store.grant();
        for (int i = 0; i < count; i++) {
            Write put = new Write(name, values.apply(i), store.random.nextInt(4) == 0 ? lease : 0);
            store.write(List.of(put, new Write(store.odd(key + "-"), Bytes.EMPTY, 0)));
            switch (store.random.nextInt(40)) {
                case 0 -> store.write(List.of(Write.deletion(name)));
                case 1 -> {
                    store.revoke(lease);
                    lease = store.grant();
                }
                default -> {}
            }
        }
    }

    /// A compaction keeps the changes from its revision on, and the value that the key had at that revision.
    private static List<KeyChange> expected(String key) {
        List<KeyValue> all = store.model.changes.stream().filter(kv -> kv.key().equals(Bytes.utf8(key))).toList();
        List<KeyValue> current = store.model.at(Bytes.utf8(key), store.model.compacted);
        return all.stream().filter(kv -> kv.modRevision() >= store.model.compacted || current.contains(kv))
                .map(kv -> new KeyChange(kv.key(), kv.version() == 0 ? null : kv.value(), kv.modRevision(), kv.version(),
                        kv.lease() == 0 ? null : Long.toHexString(kv.lease()), null))
                .toList();
    }

    private static void assertWhole(String key) {
        List<KeyChange> expected = expected(key);
        Answer json = store.raftctl("history", "-o", "json", key);
        assertThat(json.json(HistoryResponse.class).changes()).as("%s", json).isEqualTo(expected);
        assertThat(json.json(JsonNode.class).get("changes")).as("%s", json)
                .allMatch(change -> change.has("author") || !change.has("value"), "a put has its author");
        Answer table = store.raftctl("history", key);
        assertThat(rows(table.out())).as("%s", table).isEqualTo(rows(expected));
    }

    private static List<String> rows(String table) {
        return table.lines().skip(1).map(line -> line.replaceFirst("^ *(\\d+) +(\\d+) .*", "$1 $2")).toList();
    }

    private static List<String> rows(List<KeyChange> changes) {
        return changes.stream().map(change -> change.revision() + " " + change.version()).toList();
    }

    @Test
    void aHistoryBeyondTheItemsOfAPageIsWholeBeforeAndAfterACompaction() {
        String key = "many é/%2F+&";
        long start = store.model.revision;
        change(key, store.random.nextInt(1_100, 1_300), i -> store.odd(i % 9 == 0 ? "" : "v" + i));
        assertWhole(key);
        store.compact(start + store.random.nextInt(1, 100));
        assertWhole(key);
    }

    @Test
    void aHistoryBeyondTheBytesOfAPageIsWholeAndComparedAcrossPages() {
        String padding = "x".repeat(store.random.nextInt(300_000, 500_000));
        change("large", 30, i -> Bytes.utf8("{\"n\":" + i + ",\"padding\":\"" + padding + "\"}"));
        assertWhole("large");
        List<String> expected = expected("large").stream().map(change -> change.revision() + " "
                + (change.value() == null ? "deleted" : change.version() == 1 ? "created" : "changed")).toList();
        Answer diff = store.raftctl("history", "--diff", "-o", "json", "large");
        assertThat(diff.jsonLines(JsonNode.class).stream().map(line -> line.get("revision") + " " + line.get("event").asText()))
                .as("%s", diff).isEqualTo(expected);
    }

    @Test
    void writesAndACompactionBetweenPagesNeverLeaveASilentGap() {
        change("raced", 20, _ -> Bytes.utf8("x".repeat(500_000)));
        List<KeyChange> before = expected("raced");
        Answer harmless = store.raftctlDuring(() -> {
            change("raced", 2, _ -> Bytes.EMPTY);
            store.compact(before.get(store.random.nextInt(1, 8)).revision());
        }, "history", "raced");
        assertThat(rows(harmless.out())).as("%s", harmless).isEqualTo(rows(before));

        Answer overtaken = store.raftctlDuring(() -> store.compact(store.model.revision), "history", "-o", "json", "raced");
        assertThat(overtaken.status()).as("%s", overtaken).isEqualTo(8);
        assertThat(overtaken.err()).as("%s", overtaken).contains("are compacted, and the member has no archive");
        assertThat(overtaken.bytes().toString()).as("%s", overtaken).doesNotEndWith("]}\n");
    }
}
