package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/// Creates and changes Kubernetes objects of one kind through several API servers in turn, and watches them on each. No request is
/// repeated: a failed write or a closed watch fails the test. The methods are for the test's thread.
final class ObjectTraffic implements AutoCloseable {
    private static final long PAUSE_MILLIS = 20;
    /// Enough for several creations and changes through each API server.
    private static final int PROGRESS_WRITES = 20;

    private record Change(String type, String name, long version) {
        static Change of(String type, JsonNode object) {
            return new Change(type, object.at("/metadata/name").asText(), object.at("/metadata/resourceVersion").asLong());
        }
    }

    /// @param after the resource version at which it began
    private record Watch(long after, List<Change> seen, Future<?> reader) {}

    private final String path;
    private final String template;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Change> acknowledged = new CopyOnWriteArrayList<>();
    private final Map<ApiServer, Watch> watches = new LinkedHashMap<>();
    /// Held during a write, so that an API server leaves without a request in flight.
    private final Lock writing = new ReentrantLock(true);
    private final List<ApiServer> servers = new ArrayList<>();
    private final Future<?> writer;
    private volatile boolean stopped;

    /// @param template an object as JSON, with `NAME` in place of its name
    ObjectTraffic(String path, String template) {
        this.path = path;
        this.template = template;
        writer = threads.submit(this::writeUntilStopped);
    }

    /// Opens a watch on the API server, and then writes through it too.
    void add(ApiServer server) throws Exception {
        long after = server.get(path + "?limit=1").at("/metadata/resourceVersion").asLong();
        Stream<String> lines = server.lines(path + "?watch=1&resourceVersion=" + after);
        List<Change> seen = new CopyOnWriteArrayList<>();
        watches.put(server, new Watch(after, seen, threads.submit(() -> read(lines.iterator(), seen))));
        betweenWrites(() -> servers.add(server));
    }

    /// Checks the API server's watch, and stops using it.
    void remove(ApiServer server) throws Exception {
        betweenWrites(() -> servers.remove(server));
        assertWatchesAreComplete();
        watches.remove(server);
    }

    /// Waits for more writes, and until every watch has seen them.
    void assertProgress() {
        int count = acknowledged.size() + PROGRESS_WRITES;
        await("writes", () -> acknowledged.size() >= count);
        assertWatchesAreComplete();
    }

    /// Stops the writer, and compares the watches and each API server's list with the acknowledged writes.
    ///
    /// @return the number of objects
    int stopAndVerify() throws IOException, InterruptedException, ExecutionException {
        stopped = true;
        writer.get();
        assertWatchesAreComplete();
        Map<String, Long> expected = new LinkedHashMap<>();
        acknowledged.forEach(change -> expected.put(change.name(), change.version()));
        for (ApiServer server : watches.keySet()) {
            Map<String, Long> listed = new LinkedHashMap<>();
            server.get(path).path("items").valueStream().map(item -> Change.of("", item))
                    .forEach(item -> listed.put(item.name(), item.version()));
            assertThat(listed).as(path).isEqualTo(expected);
        }
        for (Watch watch : watches.values()) {
            assertThat(watch.seen()).as(path).last().isEqualTo(acknowledged.getLast());
        }
        return expected.size();
    }

    private void assertWatchesAreComplete() {
        List<Change> written = List.copyOf(acknowledged);
        for (Watch watch : watches.values()) {
            List<Change> expected = written.stream().filter(change -> change.version() > watch.after()).toList();
            long last = expected.isEmpty() ? 0 : expected.getLast().version();
            await("a watch to reach version " + last, () -> last == 0 || watch.seen().stream().anyMatch(seen -> seen.version() >= last));
            assertThat(watch.seen().stream().limit(expected.size())).as(path).containsExactlyElementsOf(expected);
        }
    }

    private void await(String what, RealCluster.Condition condition) {
        RealCluster.await(what + " at " + path, () -> {
            rethrowFailure(writer);
            watches.values().forEach(watch -> rethrowFailure(watch.reader()));
            return condition.holds();
        }, () -> acknowledged.size() + " writes were acknowledged");
    }

    private void rethrowFailure(Future<?> task) {
        if (task.state() == Future.State.FAILED) {
            throw new AssertionError("a client of " + path + " has failed", task.exceptionNow());
        }
    }

    private Void read(Iterator<String> lines, List<Change> seen) throws IOException {
        while (lines.hasNext()) {
            JsonNode event = Member.JSON.readTree(lines.next());
            assertThat(event.path("type").asText()).as(event.toString()).isIn("ADDED", "MODIFIED");
            seen.add(Change.of(event.path("type").asText(), event.path("object")));
        }
        throw new AssertionError("the API server has closed the watch");
    }

    private Void writeUntilStopped() throws Exception {
        while (!stopped) {
            betweenWrites(() -> !servers.isEmpty() && acknowledged.add(write(acknowledged.size())));
            Thread.sleep(PAUSE_MILLIS);
        }
        return null;
    }

    /// Each object is created and then changed twice, so every API server changes objects that another one has written.
    private Change write(int number) throws IOException, InterruptedException {
        ApiServer server = servers.get(number % servers.size());
        String name = "object-" + number / 3;
        boolean creates = number % 3 == 0;
        HttpResponse<String> response = creates
                ? server.send("POST", path, template.replace("NAME", name))
                : server.send("PATCH", path + "/" + name, "{\"metadata\":{\"labels\":{\"write\":\"" + number + "\"}}}");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(creates ? 201 : 200);
        return Change.of(creates ? "ADDED" : "MODIFIED", Member.JSON.readTree(response.body()));
    }

    private void betweenWrites(Callable<?> action) throws Exception {
        writing.lock();
        try {
            action.call();
        } finally {
            writing.unlock();
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
