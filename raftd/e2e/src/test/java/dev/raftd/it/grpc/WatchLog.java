package dev.raftd.it.grpc;

import com.google.protobuf.Message;
import dev.raftd.server.protocol.etcd.EtcdApi;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// Records the responses of a stream of watches. It records single events; see [KnownDifference#WATCH_BATCHES]. Thread-safe.
final class WatchLog implements StreamObserver<EtcdApi.WatchResponse> {
    private final long start;
    /// Responses to requests, in order.
    private final List<Object> answers = new ArrayList<>();
    /// For each watch: its creation, its events, and its end by a compaction.
    private final Map<Long, List<Object>> events = new TreeMap<>();
    /// By watch: the last revision whose events are complete.
    private final Map<Long, Long> completed = new TreeMap<>();
    private long progress;

    /// @param start the store's revision at the beginning of the sequence
    WatchLog(long start) {
        this.start = start;
    }

    @Override
    public synchronized void onNext(EtcdApi.WatchResponse response) {
        boolean compacted = response.getCompactRevision() != 0;
        if (response.getEventsCount() == 0 && !response.getCreated() && !response.getCanceled()) {
            progress = response.getHeader().getRevision();
            notifyAll();
            return;
        }
        List<Object> own = events.computeIfAbsent(response.getWatchId(), id -> new ArrayList<>());
        if (response.getCreated() || response.getCanceled() && !compacted) {
            EtcdApi.ResponseHeader header = EtcdApi.ResponseHeader.newBuilder().setRevision(response.getHeader().getRevision()).build();
            Message answer = response.toBuilder().setHeader(header).build();
            answers.add(answer);
            own.add(answer);
        } else if (compacted) {
            own.add(response.toBuilder().clearHeader().build());
        }
        long first = response.getEventsCount() == 0 ? 0 : response.getEvents(0).getKv().getModRevision();
        if (first != 0 && first == completed.getOrDefault(response.getWatchId(), 0L)) {
            own.add("the events of one revision came in two responses");
        }
        own.addAll(response.getEventsList());
        if (first != 0 && !response.getFragment()) {
            completed.put(response.getWatchId(), response.getEvents(response.getEventsCount() - 1).getKv().getModRevision());
        }
        notifyAll();
    }

    @Override
    public synchronized void onError(Throwable t) {
        answers.add("the stream ended: " + Status.fromThrowable(t));
        notifyAll();
    }

    @Override
    public synchronized void onCompleted() {
        answers.add("the stream ended");
        notifyAll();
    }

    /// Number of responses to requests for a new watch.
    synchronized int creations() {
        return (int) answers.stream().filter(answer -> answer instanceof EtcdApi.WatchResponse r && r.getCreated()).count();
    }

    /// The revision up to which the server has reported all events.
    synchronized long progress() {
        return progress;
    }

    synchronized boolean equalsContentOf(WatchLog other) {
        synchronized (other) {
            return answers.equals(other.answers) && events.equals(other.events);
        }
    }

    synchronized String text() {
        StringBuilder text = new StringBuilder("answers:\n");
        answers.forEach(answer -> text.append("    ").append(text(answer)).append('\n'));
        events.forEach((id, own) -> {
            text.append("  watch ").append(id).append(":\n");
            own.forEach(event -> text.append("    ").append(text(event)).append('\n'));
        });
        return text.toString();
    }

    private String text(Object received) {
        return received instanceof Message message
                ? ComparableForm.text(ComparableForm.comparable(message, start))
                : received.toString();
    }

    /// Removes the content after it was compared.
    synchronized void clear() {
        answers.clear();
        events.clear();
    }

    /// Waits for a condition on this log.
    ///
    /// @return false after a timeout
    synchronized boolean await(BooleanSupplier condition, long millis) throws InterruptedException {
        long end = System.nanoTime() + millis * 1_000_000;
        while (!condition.getAsBoolean()) {
            long left = (end - System.nanoTime()) / 1_000_000;
            if (left <= 0) {
                return false;
            }
            wait(left);
        }
        return true;
    }
}
