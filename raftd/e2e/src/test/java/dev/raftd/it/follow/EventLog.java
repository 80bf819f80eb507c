package dev.raftd.it.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.it.grpc.EtcdClient;
import dev.raftd.server.protocol.etcd.EtcdApi;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A watch on all keys.
final class EventLog implements AutoCloseable {
    private static final long WAIT_SECONDS = 180;

    /// Responses, and then the reason why the stream has ended.
    private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();
    private final StreamObserver<EtcdApi.WatchRequest> requests;

    /// Returns once the server has created the watch.
    ///
    /// @param firstRevision 0 for the next one
    EventLog(EtcdClient client, long firstRevision) throws InterruptedException {
        this(client, firstRevision, null);
    }

    /// @param listener receives the responses with events on the client's thread, instead of [#next]
    EventLog(EtcdClient client, long firstRevision, @Nullable Consumer<EtcdApi.WatchResponse> listener) throws InterruptedException {
        requests = client.watch(new StreamObserver<>() {
            @Override
            public void onNext(EtcdApi.WatchResponse response) {
                if (listener != null && response.getEventsCount() > 0) {
                    listener.accept(response);
                } else {
                    received.add(response);
                }
            }

            @Override
            public void onError(Throwable failure) {
                received.add(failure);
            }

            @Override
            public void onCompleted() {
                received.add("the server has ended the stream");
            }
        });
        assertThat(create(firstRevision).getCreated()).isTrue();
    }

    /// Adds a watch to the stream, and returns the next response.
    EtcdApi.WatchResponse create(long firstRevision) throws InterruptedException {
        requests.onNext(EtcdApi.WatchRequest.newBuilder().setCreateRequest(EtcdApi.WatchCreateRequest.newBuilder()
                .setKey(StoreProcess.ALL).setRangeEnd(StoreProcess.ALL).setStartRevision(firstRevision)).build());
        return next();
    }

    EtcdApi.WatchResponse next() throws InterruptedException {
        Object next = received.poll(WAIT_SECONDS, TimeUnit.SECONDS);
        if (next instanceof EtcdApi.WatchResponse response) {
            return response;
        }
        throw new AssertionError("the watch has no response: " + (next == null ? "timeout" : next));
    }

    /// The events that no call has returned yet, up to those of a revision.
    List<EtcdApi.Event> until(long revision) throws InterruptedException {
        List<EtcdApi.Event> events = new ArrayList<>();
        while (events.isEmpty() || events.getLast().getKv().getModRevision() < revision) {
            EtcdApi.WatchResponse response = next();
            assertThat(response.getCanceled()).as(response::toString).isFalse();
            events.addAll(response.getEventsList());
        }
        return events;
    }

    @Override
    public void close() {
        requests.onError(Status.CANCELLED.asException());
    }
}
