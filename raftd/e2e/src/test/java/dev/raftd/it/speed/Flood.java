package dev.raftd.it.speed;

import com.google.protobuf.ByteString;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/// Keeps calls in flight until it is closed. A call that fails is followed by the next, like any other.
final class Flood implements AutoCloseable {
    static final String WRITTEN = "/jobs/queue/";
    static final String LISTED = "/catalog/";
    private static final int LISTED_KEYS = 1_000;
    private static final int LISTED_VALUE_BYTES = 20_000;

    private final CompletableFuture<Double> done;
    private volatile boolean isClosed;

    Flood(int inFlight, IntFunction<CompletableFuture<?>> call) {
        done = CompletableFuture.supplyAsync(
                () -> Calls.until(() -> isClosed, inFlight, number -> call.apply(number).exceptionallyAsync(_ -> null)),
                Thread::startVirtualThread);
    }

    static EtcdApi.PutRequest put(String key, int valueBytes) {
        return EtcdApi.PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build();
    }

    static Flood ofPuts(Client client, int valueBytes) {
        return new Flood(1_000, number -> client.start(Client.PUT, put(WRITTEN + number % 1_000, valueBytes)));
    }

    /// Stores the 20 MB that [#ofRanges] reads.
    static void fillRange(Client client) {
        Calls.times(LISTED_KEYS, 8, number -> client.start(Client.PUT, put(LISTED + number, LISTED_VALUE_BYTES)));
    }

    static Flood ofRanges(Client client) {
        EtcdApi.RangeRequest all = EtcdApi.RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(LISTED))
                .setRangeEnd(Client.endOf(LISTED))
                .build();
        return new Flood(4, _ -> client.start(Client.RANGE, all));
    }

    /// Waits for the last calls.
    ///
    /// @return calls per second
    double stop() {
        isClosed = true;
        return done.join();
    }

    @Override
    public void close() {
        stop();
    }
}
