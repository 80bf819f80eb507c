package dev.raftd.it.follow;

import dev.raftd.it.PatroniNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Asks PostgreSQL servers continuously which of them accept writes. Thread-safe.
final class PrimarySampler implements AutoCloseable {
    private static final long PAUSE_MILLIS = 100;

    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final List<List<String>> history = new CopyOnWriteArrayList<>();
    private final Future<?> task;
    private volatile boolean closed;

    /// Asks the replica first. Otherwise, a whole failover between the two questions would look like two primaries.
    PrimarySampler(PatroniNode primary, PatroniNode replica) {
        task = thread.submit(() -> sampleUntilClosed(List.of(replica, primary)));
    }

    /// The names of the primaries in each sample that differs from the previous one.
    List<List<String>> history() {
        if (task.state() == Future.State.FAILED) {
            throw new AssertionError("the sampling has failed", task.exceptionNow());
        }
        return List.copyOf(history);
    }

    private Void sampleUntilClosed(List<PatroniNode> nodes) throws IOException, InterruptedException {
        while (!closed) {
            List<String> primaries = new ArrayList<>();
            for (PatroniNode node : nodes) {
                if (node.isPrimary()) {
                    primaries.add(node.name);
                }
            }
            if (history.isEmpty() || !history.getLast().equals(primaries)) {
                history.add(primaries);
            }
            Thread.sleep(PAUSE_MILLIS);
        }
        return null;
    }

    @Override
    public void close() {
        closed = true;
        thread.close();
    }
}
