package dev.raftd.simulation.check;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Generates histories of random clients of a correct store.
final class RandomHistory {
    /// @param unknownPercent percentage of writes with an unknown outcome; half of these are applied, immediately or later
    record Workload(int keys, int clients, int operations, int unknownPercent) {}

    private static final class Client {
        long process;
        int operation = -1;
        OperationRequest request;
        @Nullable
        OperationOutcome outcome;
    }

    private final HistoryBuilder history = new HistoryBuilder();
    private final List<OperationRequest.WriteRequest> late = new ArrayList<>();
    private final SplittableRandom random;
    private final Workload workload;
    private long processes;
    private long values;

    private RandomHistory(long seed, Workload workload) {
        random = new SplittableRandom(seed);
        this.workload = workload;
    }

    static HistoryBuilder generate(long seed, Workload workload) {
        return new RandomHistory(seed, workload).generate();
    }

    private HistoryBuilder generate() {
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < workload.clients; i++) {
            Client c = new Client();
            c.process = ++processes;
            clients.add(c);
        }
        for (int started = 0; started < workload.operations;) {
            Client c = clients.get(random.nextInt(workload.clients));
            if (c.operation < 0) {
                started++;
                begin(c);
            } else if (c.outcome == null) {
                run(c);
            } else {
                history.respond(c.operation, c.outcome);
                c.operation = -1;
            }
            if (!late.isEmpty() && random.nextInt(100) < 2) {
                history.apply(late.remove(random.nextInt(late.size())));
            }
        }
        return history;
    }

    private void begin(Client c) {
        c.request = request();
        c.operation = history.invoke(c.process, c.request);
        c.outcome = null;
    }

    private void run(Client c) {
        if (!(c.request instanceof OperationRequest.WriteRequest w)) {
            c.outcome = history.evaluate(c.request);
        } else if (random.nextInt(100) >= workload.unknownPercent) {
            c.outcome = random.nextInt(50) == 0 ? new OperationOutcome.NotApplied() : history.apply(w);
        } else {
            switch (random.nextInt(4)) {
                case 0 -> history.apply(w);
                case 1 -> late.add(w);
                default -> {}
            }
            history.respond(c.operation, new OperationOutcome.Unknown());
            c.operation = -1;
            c.process = ++processes;
        }
    }

    private OperationRequest request() {
        String key = "k" + random.nextInt(workload.keys);
        return switch (random.nextInt(10)) {
            case 0, 1, 2 -> HistoryBuilder.put(key, "v" + ++values);
            case 3 -> HistoryBuilder.put(key, "v" + ++values, revision(key), random.nextBoolean() ? "once" + values : null);
            case 4 -> random.nextBoolean() ? HistoryBuilder.delete(key) : HistoryBuilder.delete(key, revision(key));
            case 5 -> HistoryBuilder.range("k", 1 + random.nextInt(4));
            case 6 -> HistoryBuilder.serializableGet(key);
            default -> HistoryBuilder.get(key);
        };
    }

    /// The key's revision, or sometimes 0.
    private long revision(String key) {
        OperationOutcome.GetOutcome got = (OperationOutcome.GetOutcome) history.evaluate(HistoryBuilder.get(key));
        return got.kv() == null || random.nextInt(4) == 0 ? 0 : got.kv().modRevision();
    }
}
