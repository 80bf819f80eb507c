package dev.raftd.it.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.api.LeaseResponse;
import dev.raftd.api.LeasesResponse;
import dev.raftd.api.RangeResponse;
import dev.raftd.it.model.ModelledStore.Answer;
import dev.raftd.it.model.StoreModel.Write;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/// `get`, `export` with `import`, `revert` and `lease list`.
@Tag("gate")
@Tag("soak-commands")
final class KeysModelIT {
    private static ModelledStore store;
    private static StoreModel model;

    private String prefix;
    private Bytes keys;

    record Line(Bytes key, Bytes value, String lease, Long ttlSeconds) {}

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        store = new ModelledStore(dir);
        model = store.model;
    }

    @AfterAll
    static void stop() {
        store.close();
    }

    @BeforeEach
    void fill(TestInfo test) {
        prefix = Integer.toHexString(test.getDisplayName().hashCode()) + "/";
        keys = Bytes.utf8(prefix);
        IntStream.range(0, 4).forEach(_ -> store.grant());
        store.churn(prefix, 2_500);
        store.putLarge(prefix, 5, 1 << 20);
    }

    private void endSomeLeases() {
        for (int i = 0; i < 2; i++) {
            store.revoke(store.oneOf(model.now(keys).stream().map(KeyValue::lease).filter(lease -> lease != 0).toList()));
        }
    }

    /// Makes the revision of a running command unreadable.
    private void compactAll() {
        store.churn(prefix, 10);
        store.compact(model.revision);
    }

    private static Bytes lines(Stream<Bytes> items) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        items.forEach(item -> {
            all.writeBytes(item.array());
            all.write('\n');
        });
        return Bytes.of(all.toByteArray());
    }

    /// The lists are too long for a message.
    private static void assertRight(Answer answer, Object actual, Object expected) {
        assertThat(answer.status()).as("%s", answer).isZero();
        assertThat(actual.equals(expected)).as("the answer is the model's; %s", answer).isTrue();
    }

    @Test
    void getPrintsEveryKeyOfARevision() {
        store.churn(prefix, 13_000);
        long past = model.revision;
        endSomeLeases();
        store.churn(prefix, 500);
        for (long revision : List.of(past, store.random.nextLong(past - 100, past), model.revision)) {
            List<KeyValue> expected = model.at(keys, revision);
            String rev = "--rev=" + revision;
            int limit = store.random.nextInt(1, expected.size() + 10);

            Answer json = store.raftctl("get", "--prefix", prefix, rev, "-o", "json");
            assertRight(json, json.json(RangeResponse.class).kvs(), expected);
            Answer names = store.raftctl("get", "--prefix", prefix, rev, "--keys-only", "--limit=" + limit);
            assertRight(names, names.bytes(), lines(expected.stream().limit(limit).map(KeyValue::key)));
            Answer values = store.raftctl("get", prefix, prefix.replace('/', '0'), rev, "--print-value-only");
            assertRight(values, values.bytes(), lines(expected.stream().map(KeyValue::value)));
            Answer sorted = store.raftctl("get", "--prefix", prefix, rev, "--keys-only", "--order=DESCEND", "--limit=" + limit);
            assertRight(sorted, sorted.bytes(), lines(expected.stream().map(KeyValue::key).sorted(Comparator.reverseOrder()).limit(limit)));
            Answer count = store.raftctl("get", "--prefix", prefix, rev, "--count");
            assertRight(count, count.out(), expected.size() + "\n");
            List<KeyValue> named = expected.stream().filter(kv -> kv.key().asUtf8() != null).toList();
            for (int i = 0; i < 20; i++) {
                KeyValue kv = store.oneOf(named);
                Answer one = store.raftctl("get", rev, "--", kv.key().asUtf8());
                assertRight(one, one.bytes(), lines(Stream.of(kv.value())));
            }
        }
    }

    @Test
    void writesBetweenTwoPagesDoNotShowAndACompactionIsAnError() {
        List<KeyValue> before = model.now(keys);
        Answer names = store.raftctlDuring(() -> store.churn(prefix, 500), "get", "--prefix", prefix, "--keys-only");
        assertRight(names, names.bytes(), lines(before.stream().map(KeyValue::key)));

        before = model.now(keys);
        Answer export = store.raftctlDuring(this::endSomeLeases, "export", prefix);
        assertRight(export, export.jsonLines(Line.class).stream().map(Line::key).toList(), before.stream().map(KeyValue::key).toList());

        assertThat(store.raftctlDuring(this::compactAll, "get", "--prefix", prefix).status()).isEqualTo(1);
        assertThat(store.raftctlDuring(this::compactAll, "export", prefix).status()).isEqualTo(1);
    }

    private static Line line(KeyValue kv) {
        return new Line(kv.key(), kv.value(), kv.lease() == 0 ? null : Long.toHexString(kv.lease()), model.leases.get(kv.lease()));
    }

    private static boolean hasEndedLease(KeyValue kv) {
        return kv.lease() != 0 && !model.leases.containsKey(kv.lease());
    }

    private static Line detached(KeyValue kv) {
        return hasEndedLease(kv) ? new Line(kv.key(), kv.value(), null, null) : line(kv);
    }

    @Test
    void exportHasEveryKeyOfItsRevisionAndImportBringsThemBack(@TempDir Path dir) throws IOException {
        long past = model.revision;
        endSomeLeases();
        store.churn(prefix, 500);
        List<KeyValue> expected = model.at(keys, past);

        Answer export = store.raftctl("export", prefix, "--rev=" + past);
        assertRight(export, export.jsonLines(Line.class), expected.stream().map(KeysModelIT::line).toList());
        try (ModelledStore other = new ModelledStore(dir)) {
            Answer partial = other.raftctlWithInput(export.bytes(), "import");
            assertThat(partial.status()).as("%s", partial).isEqualTo(8);
            assertThat(partial.err()).contains(" " + expected.stream().filter(KeysModelIT::hasEndedLease).count() + " keys");
            assertRight(export, other.raftctl("export").jsonLines(Line.class),
                    expected.stream().filter(kv -> !hasEndedLease(kv)).map(KeysModelIT::line).toList());

            Answer whole = other.raftctlWithInput(export.bytes(), "import", "--detach-ended-leases");
            assertRight(whole, other.raftctl("export").jsonLines(Line.class), expected.stream().map(KeysModelIT::detached).toList());
        }
    }

    @Test
    void revertRestoresARevisionButLeavesTheKeysOfLiveLeases(@TempDir Path dir) throws IOException {
        try (ModelledStore own = new ModelledStore(dir)) {
            IntStream.range(0, 6).forEach(_ -> own.grant());
            own.churn(prefix, 2_500);
            own.putLarge(prefix, 5, 1 << 20);
            long past = own.model.revision;
            List.copyOf(own.model.leases.keySet()).subList(0, 2).forEach(own::revoke);
            own.churn(prefix, 3_000);
            own.write(IntStream.range(0, 10_100).mapToObj(i -> new Write(Bytes.utf8(prefix + "new" + i), Bytes.EMPTY, 0)).toList());
            List<KeyValue> then = own.model.at(keys, past);

            for (boolean detaches : List.of(false, true)) {
                Map<Bytes, Write> expected = new TreeMap<>();
                Map<Bytes, Write> before = content(own);
                before.values().stream().filter(now -> now.lease() != 0).forEach(now -> expected.put(now.key(), now));
                for (KeyValue kv : then) {
                    Write now = before.get(kv.key());
                    boolean isLive = kv.lease() == 0 || own.model.leases.containsKey(kv.lease());
                    boolean isOwned = now != null && now.lease() != 0 && now.lease() != kv.lease();
                    expected.compute(kv.key(),
                            (key, _) -> !isOwned && (isLive || detaches) ? new Write(key, kv.value(), isLive ? kv.lease() : 0) : now);
                }
                String detach = "--detach-ended-leases=" + detaches;
                JsonNode plan = own.raftctl("revert", "--prefix", prefix, "--to=" + past, detach, "--dry-run", "-o", "json")
                        .json(JsonNode.class);
                // the preview comes before the writes
                Answer revert = own.raftctlDuring(() -> {
                    if (detaches) {
                        own.raftctl("compact", Long.toString(past + 1)).out();
                    }
                }, "revert", "--prefix", prefix, "--to=" + past, detach, "--yes");

                assertThat(plan.path("keys").size()).isEqualTo(plan.path("planned").valueStream().mapToInt(JsonNode::asInt).sum());
                assertThat(revert.status()).as("%s", revert).isEqualTo(8);
                assertThat(content(own).equals(expected)).as("the store is the model's; %s", revert).isTrue();
            }
        }
    }

    private Map<Bytes, Write> content(ModelledStore of) {
        Map<Bytes, Write> content = new TreeMap<>();
        of.raftctl("get", "--prefix", prefix, "-o", "json").json(RangeResponse.class).kvs()
                .forEach(kv -> content.put(kv.key(), new Write(kv.key(), kv.value(), kv.lease())));
        return content;
    }

    @Test
    void leaseListHasEveryLeaseAndEachLeaseEveryKey() {
        long large = store.grant();
        store.write(IntStream.range(0, 1_200).mapToObj(i -> new Write(store.odd(prefix + "x" + i), Bytes.EMPTY, large)).toList());
        List<Long> granted = IntStream.range(0, 1_100).mapToObj(_ -> store.grant()).toList();
        granted.stream().filter(_ -> store.random.nextInt(30) == 0).forEach(store::revoke);
        Map<String, Long> expected = new TreeMap<>();
        model.leases.forEach((id, ttl) -> expected.put(Long.toHexString(id), ttl));

        Answer list = store.raftctl("lease", "list", "-o", "json");
        Map<String, Long> actual = new TreeMap<>();
        list.json(LeasesResponse.class).leases().forEach(lease -> actual.put(lease.id(), lease.ttlSeconds()));
        assertRight(list, actual, expected);
        Answer table = store.raftctl("lease", "list");
        assertRight(table, table.out().lines().skip(1).map(row -> row.split(" ", -1)[0]).sorted().toList(), List.copyOf(expected.keySet()));
        Answer ttl = store.raftctl("lease", "ttl", Long.toHexString(large), "-o", "json");
        assertRight(ttl, ttl.json(LeaseResponse.class).keys().stream().sorted().toList(),
                model.keys.values().stream().filter(kv -> kv.lease() == large).map(KeyValue::key).toList());
        granted.stream().filter(model.leases::containsKey).forEach(store::revoke);
    }
}
