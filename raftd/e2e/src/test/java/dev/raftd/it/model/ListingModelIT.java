package dev.raftd.it.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.api.RangeResponse;
import dev.raftd.api.SpaceResponse;
import dev.raftd.api.SpaceResponse.SpaceNode;
import dev.raftd.it.model.ModelledStore.Answer;
import dev.raftd.it.model.StoreModel.Write;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `ls` and `du` agree with the model, also for a user that may read only some keys.
@Tag("gate")
@Tag("soak-commands")
final class ListingModelIT {
    private static ModelledStore store;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        store = new ModelledStore(dir);
        long ended = store.grant();
        store.grant();
        store.churn("app/", 2_500);
        store.write(IntStream.range(0, 6).mapToObj(i -> new Write(store.odd("big:" + i), Bytes.utf8("x".repeat(800_000)), 0)).toList());
        store.compact(store.random.nextLong(2, store.model.revision));
        store.churn("app/", 2_500);
        store.churn("other/", 200);
        store.revoke(ended);
    }

    @AfterAll
    static void stop() {
        store.close();
    }

    private static List<String> prefixes() {
        return List.of("", "app/", "app/" + store.random.nextInt(8), "big:", "none");
    }

    @Test
    void lsListsEveryKey() {
        for (String prefix : prefixes()) {
            List<KeyValue> expected = store.model.now(Bytes.utf8(prefix));
            Answer json = store.raftctl("ls", "-o", "json", prefix);
            assertThat(json.json(RangeResponse.class).kvs()).as("%s", json).isEqualTo(expected);
            assertThat(json.json(RangeResponse.class).next()).as("%s", json).isNull();
            Answer table = store.raftctl("ls", prefix);
            assertThat(table.out().lines().skip(1).map(line -> line.replaceFirst(".* (\\d+) +(\\d+) +(\\d+)$", "$1 $2 $3"))).as("%s", table)
                    .isEqualTo(expected.stream().map(kv -> kv.createRevision() + " " + kv.modRevision() + " " + kv.version()).toList());
        }
    }

    @Test
    void lsCutsWhereItWasAskedToAndSaysSo() {
        int limit = store.random.nextInt(1_001, 2_000);
        Answer answer = store.raftctl("ls", "-o", "json", "--limit", Integer.toString(limit));
        assertThat(answer.json(RangeResponse.class).kvs()).as("%s", answer).isEqualTo(store.model.now(Bytes.EMPTY).subList(0, limit));
        assertThat(answer.json(RangeResponse.class).next()).as("%s", answer).isNotNull();
    }

    @Test
    void lsShowsOneRevisionOrFails() {
        List<KeyValue> before = store.model.now(Bytes.utf8("app/"));
        Answer answer = store.raftctlDuring(() -> {
            long lease = store.oneOf(List.copyOf(store.model.leases.keySet()));
            store.revoke(lease);
            store.churn("app/", 200);
        }, "ls", "-o", "json", "app/");
        assertThat(answer.json(RangeResponse.class).kvs()).as("%s", answer).isEqualTo(before);

        Answer overtaken = store.raftctlDuring(() -> {
            store.write(List.of(new Write(Bytes.utf8("app/last"), Bytes.EMPTY, 0)));
            store.compact(store.model.revision);
            store.churn("app/", 500);
        }, "ls", "app/");
        assertThat(overtaken.status()).as("%s", overtaken).isEqualTo(1);
        assertThat(overtaken.err()).as("%s", overtaken).contains("revision_compacted");
    }

    @Test
    void everyRowOfDuIsExact() {
        for (String prefix : prefixes()) {
            Answer answer = store.raftctl("du", "-o", "json", "--depth", Integer.toString(store.random.nextInt(1, 5)), "--limit",
                    Integer.toString(store.random.nextInt(1, 30)), prefix);
            assertExact(answer.json(SpaceResponse.class).root(), true, _ -> true, answer);
        }
    }

    @Test
    void aUserWithSomePermissionsGetsTheWholeAnswerOrAFailure() {
        String folder = "app/" + store.random.nextInt(8) + "/";
        String part = folder + store.random.nextInt(1, 10);
        Predicate<Bytes> readable = key -> key.startsWith(Bytes.utf8(part)) || key.startsWith(Bytes.utf8("other/"));
        for (String command : List.of("user add root:secret", "user add eve:secret", "role add some", "user grant-role eve some",
                "role grant-permission some read other/ --prefix", "role grant-permission some read " + part + " --prefix",
                "auth enable")) {
            store.raftctl(command.split(" ")).out();
        }
        try {
            for (String prefix : List.of("", folder, "big:")) {
                Answer ls = store.raftctl("--user", "eve:secret", "ls", prefix);
                assertThat(ls.status()).as("%s", ls).isEqualTo(1);
                assertThat(ls.err()).as("%s", ls).contains("permission_denied");
                Answer du = store.raftctl("--user", "eve:secret", "du", "-o", "json", prefix);
                assertThat(du.status()).as("%s", du).isEqualTo(8);
                assertThat(du.err()).as("%s", du).contains("the keys that you may not read are not counted");
                assertExact(ModelledStore.parse(du.bytes().toString(), SpaceResponse.class).root(), true, readable, du);
            }
            Answer ls = store.raftctl("--user", "eve:secret", "ls", "-o", "json", part);
            assertThat(ls.json(RangeResponse.class).kvs()).as("%s", ls).isEqualTo(store.model.now(Bytes.utf8(part)));
            Answer du = store.raftctl("--user", "eve:secret", "du", "-o", "json", part);
            assertExact(du.json(SpaceResponse.class).root(), true, readable, du);
        } finally {
            store.raftctl("--user", "root:secret", "auth", "disable").out();
        }
    }

    private static void assertExact(SpaceNode node, boolean isRoot, Predicate<Bytes> readable, Answer answer) {
        List<Long> shown = List.of(node.keys(), node.liveBytes(), node.oldVersions(), node.oldBytes());
        List<Long> ofPrefix = sums(key -> key.startsWith(node.prefix()) && readable.test(key));
        // a row below the first can also stand for a single key
        List<Long> ofKey = isRoot ? ofPrefix : sums(key -> key.equals(node.prefix()) && readable.test(key));
        assertThat(shown).as("%s: row %s", answer, node.prefix()).isIn(ofPrefix, ofKey);
        assertThat(node.children().stream().mapToLong(SpaceNode::keys).sum()).as("%s", answer).isLessThanOrEqualTo(node.keys());
        node.children().forEach(child -> assertExact(child, false, readable, answer));
    }

    /// The number and the size of the live versions, and then of the old ones.
    private static List<Long> sums(Predicate<Bytes> isCounted) {
        Map<Bytes, KeyValue> atCompaction = new HashMap<>();
        List<KeyValue> kept = new ArrayList<>();
        for (KeyValue change : store.model.changes.stream().filter(kv -> isCounted.test(kv.key())).toList()) {
            if (change.modRevision() > store.model.compacted) {
                kept.add(change);
            } else {
                atCompaction.put(change.key(), change);
            }
        }
        atCompaction.values().stream().filter(kv -> kv.version() > 0).forEach(kept::add);
        Map<Boolean, LongSummaryStatistics> byLiveness = kept.stream().collect(Collectors.partitioningBy(
                kv -> kv.equals(store.model.keys.get(kv.key())),
                Collectors.summarizingLong(kv -> kv.key().size() + kv.value().size() + 88)));
        return List.of(byLiveness.get(true).getCount(), byLiveness.get(true).getSum(), byLiveness.get(false).getCount(),
                byLiveness.get(false).getSum());
    }
}
