package dev.raftd.it.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.Bytes;
import dev.raftd.api.LogResponse;
import dev.raftd.api.LogResponse.LogEntry;
import dev.raftd.it.model.ModelledStore.Answer;
import dev.raftd.it.model.StoreModel.Write;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `log` shows every entry of a range that exceeds the entries and the bytes of a page. Each write names its number in its key.
@Tag("gate")
@Tag("soak-commands")
final class LogModelIT {
    private static final Pattern WRITE = Pattern.compile("write-(\\d+)-");
    /// Of 1 MiB each; a page has 16 MiB.
    private static final int LARGE_WRITES = 18;

    private static ModelledStore store;
    /// The last index before the writes.
    private static long start;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException, InterruptedException {
        store = new ModelledStore(dir);
        start = store.member.status().log().lastIndex();
        int small = store.random.nextInt(1_100, 1_300);
        for (int i = 0; i < small; i++) {
            write(store.odd("v"));
        }
        store.compact(store.model.revision);
        for (int i = 0; i < LARGE_WRITES; i++) {
            write(Bytes.utf8("x".repeat(1 << 20)));
        }
    }

    @AfterAll
    static void stop() {
        store.close();
    }

    private static void write(Bytes value) {
        store.write(List.of(new Write(store.odd("write-" + store.model.changes.size() + "-"), value, 0)));
    }

    private static long lastIndex() throws IOException, InterruptedException {
        return store.member.status().log().lastIndex();
    }

    private static List<Long> indexes(long from, long to) {
        return LongStream.rangeClosed(from, to).boxed().toList();
    }

    /// Checks the table and the JSON of `log`, and those of `log --all`.
    private static void assertShows(long from, long to, String options) {
        Answer json = store.raftctl(("log -o json " + options).split(" "));
        assertThat(json.json(LogResponse.class).entries()).as("%s", json).extracting(LogEntry::index).isEqualTo(indexes(from, to));
        Answer table = store.raftctl(("log " + options).split(" "));
        assertThat(table.out().lines().skip(2).map(line -> Long.valueOf(line.strip().split(" ", 2)[0]))).as("%s", table)
                .isEqualTo(indexes(from, to));
        Answer allJson = store.raftctl(("log --all -o json " + options).split(" "));
        assertThat(allJson.json(JsonNode.class).at("/members/0/entries").findValues("index")).as("%s", allJson).map(JsonNode::asLong)
                .isEqualTo(indexes(from, to));
        Answer diagram = store.raftctl(("log --all " + options).split(" "));
        assertThat(diagram.out().lines().filter(line -> line.startsWith("member "))
                .flatMap(line -> Stream.of(line.substring(line.indexOf('|') + 1).strip().split(" +"))).map(Long::valueOf)).as("%s", diagram)
                .isEqualTo(indexes(from, to));
    }

    @Test
    void everyWriteAppearsOnceAndInOrderAlthoughMoreArrive() {
        int written = store.model.changes.size();
        Answer answer = store.raftctlDuring(() -> write(Bytes.EMPTY), "log", "-o", "json", "--from", Long.toString(start));
        List<Long> numbers = answer.json(LogResponse.class).entries().stream().flatMap(entry -> WRITE.matcher(entry.text()).results())
                .map(match -> Long.valueOf(match.group(1))).toList();
        assertThat(numbers).as("%s", answer).isEqualTo(indexes(0, written - 1));
    }

    @Test
    void aRangeIsWhole() throws IOException, InterruptedException {
        long last = lastIndex();
        long from = start + store.random.nextInt(50);
        long to = last - store.random.nextInt(50);
        assertShows(from, last, "--from " + from);
        assertShows(from, to, "--from " + from + " --to " + to);
    }

    @Test
    void aLimitIsMetExactly() throws IOException, InterruptedException {
        long last = lastIndex();
        int limit = store.random.nextInt(1_001, 1_100);
        assertShows(start, start + limit - 1, "--from " + start + " --limit " + limit);
        assertShows(last - limit + 1, last, "--limit " + limit);
        assertShows(last - LARGE_WRITES + 1, last, "--limit " + LARGE_WRITES);
    }
}
