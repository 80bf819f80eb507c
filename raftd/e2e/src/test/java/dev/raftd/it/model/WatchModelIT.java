package dev.raftd.it.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyChange;
import dev.raftd.api.KeyValue;
import dev.raftd.it.model.ModelledStore.Answer;
import dev.raftd.it.model.StoreModel.Write;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `watch`. Each case ends with a write of the key `END`, after which the reader closes its pipe.
@Tag("gate")
@Tag("soak-commands")
@Timeout(180)
final class WatchModelIT {
    private static final Comparator<KeyChange> ORDER = Comparator.comparingLong(KeyChange::revision).thenComparing(KeyChange::key);

    private static ModelledStore store;
    private static StoreModel model;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        store = new ModelledStore(dir);
        model = store.model;
    }

    @AfterAll
    static void stop() {
        store.close();
    }

    private static void put(String key, String value) {
        store.write(List.of(new Write(Bytes.utf8(key), Bytes.utf8(value), 0)));
    }

    private static KeyChange change(KeyValue kv) {
        return new KeyChange(kv.key(), kv.version() == 0 ? null : kv.value(), kv.modRevision(), kv.version(),
                kv.lease() == 0 ? null : Long.toHexString(kv.lease()), null);
    }

    @Test
    void reportsEveryChangeOnceAndInOrder() {
        long from = model.revision + 1;
        long lease = store.grant();
        store.churn("a/", 2_500);
        store.putLarge("a/", 5, 1 << 20);
        // their deletion is one revision of over 16 MiB
        store.write(IntStream.range(0, 1_200).mapToObj(i -> new Write(Bytes.utf8("a/" + i + "x".repeat(15_000)), Bytes.EMPTY, lease))
                .toList());

        Answer watch = store.raftctlUntil("a/END", () -> {
            store.churn("elsewhere/", 100);
            store.revoke(lease);
            store.churn("a/", 1_500);
            put("a/END", "");
        }, "watch", "--prefix", "a/", "--from=" + from, "-o", "json");

        List<KeyChange> actual = watch.jsonLines(KeyChange.class);
        assertThat(actual.stream().map(KeyChange::revision)).isSorted();
        assertThat(actual.stream().sorted(ORDER).toList().equals(
                model.changes.stream().filter(kv -> kv.key().startsWith(Bytes.utf8("a/"))).map(WatchModelIT::change).sorted(ORDER)
                        .toList()))
                .as("the changes are the model's; %s", watch).isTrue();
    }

    @Test
    void aMirrorCatchesUpAfterACompaction() {
        long lease = store.grant();
        store.churn("b/", 2_500);

        Answer watch = store.raftctlUntil("b/~END", () -> {
            store.revoke(lease);
            store.churn("b/", 2_500);
            put("b/~END", "");
            store.compact(model.revision);
        }, "watch", "--prefix", "b/", "--initial", "-o", "json");

        Map<Bytes, KeyChange> mirror = new TreeMap<>();
        for (KeyChange change : watch.jsonLines(KeyChange.class)) {
            KeyChange before = change.value() == null ? mirror.remove(change.key()) : mirror.put(change.key(), change);
            assertThat(before == null ? change.value() != null : before.revision() < change.revision()).as("%s is news", change).isTrue();
        }
        assertThat(List.copyOf(mirror.values()).equals(model.now(Bytes.utf8("b/")).stream().map(WatchModelIT::change).toList()))
                .as("the mirror is the model; %s", watch).isTrue();
        assertThat(watch.err()).contains("compacted");
        assertThat(store.raftctl("watch", "--prefix", "b/", "--from=2").status()).isEqualTo(1);
    }

    @Test
    void aFailedCommandEndsTheWatchAndItsAdviceLosesNothing(@TempDir Path dir) throws IOException {
        long from = model.revision + 1;
        List<String> keys = List.of("c/first", "c/5\u00a0€ ", "c/two\nlines", "c/END");
        keys.forEach(key -> put(key, "v"));
        String script = "case $RAFTCTL_KEY in $1) exit 9; esac; printf '%s=%s;' \"$RAFTCTL_KEY\" \"$(cat)\" >>\"$0\"";
        String file = dir.resolve("changes").toString();

        Answer failed = store.raftctl("watch", "--prefix", "c/", "--from=" + from, "--", "sh", "-c", script, file, "c/two*");
        String advice = failed.err().replaceAll("(?s).*continue with --from (\\d+).*", "$1");
        store.raftctl("watch", "--prefix", "c/", "--from=" + advice, "--", "sh", "-c", script, file, "c/END");

        assertThat(failed.status()).isEqualTo(9);
        assertThat(Files.readString(Path.of(file))).isEqualTo(String.join("=v;", keys.subList(0, 3)) + "=v;");
    }
}
