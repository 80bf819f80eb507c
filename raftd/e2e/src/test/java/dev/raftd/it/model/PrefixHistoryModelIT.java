package dev.raftd.it.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.Bytes;
import dev.raftd.api.HistoryResponse;
import dev.raftd.api.KeyChange;
import dev.raftd.api.KeyValue;
import dev.raftd.api.Paths;
import dev.raftd.api.RangeResponse;
import dev.raftd.it.RealCluster;
import dev.raftd.it.model.ModelledStore.Answer;
import dev.raftd.it.model.StoreModel.Write;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// With an archive, `history` and `get --at before-deletion` see every change, wherever the compactions are.
@Tag("gate")
@Tag("soak-commands")
final class PrefixHistoryModelIT {
    private static ModelledStore store;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        store = new ModelledStore(dir, "--backup-to", dir.resolve("archive").toString());
        RealCluster.await("the archive", () -> store.member.get(Paths.BACKUP_VERIFY).body().contains("\"ok\":true"), store.member::output);
    }

    @AfterAll
    static void stop() {
        store.close();
    }

    private static List<KeyValue> changes(String prefix, long since, long until) {
        return store.model.changes.stream()
                .filter(kv -> kv.key().startsWith(Bytes.utf8(prefix)) && kv.modRevision() > since && kv.modRevision() <= until).toList();
    }

    private static void assertLists(Answer answer, List<KeyValue> expected) {
        assertThat(answer.json(HistoryResponse.class).changes()).as("%s", answer)
                .isEqualTo(expected.stream().map(kv -> new KeyChange(kv.key(), kv.version() == 0 ? null : kv.value(), kv.modRevision(),
                        kv.version(), kv.lease() == 0 ? null : Long.toHexString(kv.lease()), null)).toList());
    }

    /// Changes keys with the prefix, ends a lease of some, and compacts at a random revision.
    private static void churn(String prefix) {
        long start = store.model.revision;
        long lease = store.grant();
        store.churn(prefix, 1_500);
        store.churn("other/", 100);
        store.revoke(lease);
        store.churn(prefix, 1_500);
        store.compact(store.random.nextLong(start + 1, store.model.revision));
    }

    @Test
    void everySpanOfAPrefixIsWholeAndHasItsTimes() {
        churn("spans é/");
        churn("spans é/");
        for (int round = 0; round < 6; round++) {
            long since = round == 0 ? 1 : store.random.nextLong(1, store.model.revision);
            long until = round == 0 ? store.model.revision : store.random.nextLong(since, store.model.revision + 1);
            boolean deletedOnly = round % 3 == 2;
            Answer answer = store.raftctl("history", "--prefix", "spans é/", "--since=" + since, "--until=" + until, "-o", "json",
                    "--deleted=" + deletedOnly);
            assertLists(answer, changes("spans é/", since, until).stream().filter(kv -> !deletedOnly || kv.version() == 0).toList());
            assertThat(answer.json(JsonNode.class).get("changes")).as("%s", answer)
                    .allMatch(change -> !change.has("value") || (change.has("atMillis") && change.has("author")), "a put has its author");
        }
    }

    @Test
    void aKeysHistoryBeginsInTheArchive() {
        Bytes key = Bytes.utf8("one");
        for (Write write : List.of(new Write(key, Bytes.utf8("a"), 0), Write.deletion(key), new Write(key, Bytes.utf8("b"), 0))) {
            store.write(List.of(write));
        }
        store.compact(store.model.revision);
        store.write(List.of(new Write(key, Bytes.utf8("c"), 0)));
        assertLists(store.raftctl("history", "one", "-o", "json"), changes("one", 0, Long.MAX_VALUE));
        assertThat(store.raftctl("history", "one", "--diff").out()).contains("(value): b → c");
    }

    @Test
    void aCompactionInsideOneLargeRevisionContinuesInTheArchive() {
        long lease = store.grant();
        store.write(IntStream.range(0, 2_500).mapToObj(i -> new Write(Bytes.utf8("raced/" + (10_000 + i)), Bytes.EMPTY, lease)).toList());
        long since = store.model.revision;
        store.revoke(lease);
        store.churn("raced/", 10);
        List<KeyValue> expected = changes("raced/", since, Long.MAX_VALUE);
        assertLists(store.raftctlDuring(() -> {
            store.churn("raced/", 10);
            store.compact(store.model.revision);
        }, "history", "raced/", "--prefix", "--since=" + since, "-o", "json"), expected);
    }

    @Test
    void deletedKeysComeBackAsTheyLastWere() {
        churn("gone/");
        long since = store.model.revision - store.random.nextInt(1, 10);
        churn("gone/");
        SortedMap<Bytes, KeyValue> last = new TreeMap<>();
        SortedMap<Bytes, KeyValue> expected = new TreeMap<>();
        for (KeyValue kv : changes("gone/", 0, Long.MAX_VALUE)) {
            expected.remove(kv.key());
            if (kv.version() == 0 && kv.modRevision() > since) {
                expected.put(kv.key(), last.get(kv.key()));
            }
            last.put(kv.key(), kv);
        }
        Answer answer = store.raftctl("get", "--prefix", "gone/", "--at", "before-deletion", "--since=" + since, "-o", "json");
        assertThat(answer.json(RangeResponse.class).kvs()).as("%s", answer).isNotEmpty().isEqualTo(new ArrayList<>(expected.values()));
    }
}
