package dev.raftd.it.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.raftd.it.grpc.EtcdClient.Answer;
import dev.raftd.server.protocol.etcd.EtcdApi;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Sends sequences of requests to raftd and etcd and compares the responses.
public final class Comparison {
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
    private static final EtcdApi.WatchRequest PROGRESS = EtcdApi.WatchRequest.newBuilder()
            .setProgressRequest(EtcdApi.WatchProgressRequest.getDefaultInstance()).build();
    /// Both servers reject this empty range after they have handled all earlier requests. A cancellation may have no response of its own.
    private static final EtcdApi.WatchRequest BARRIER = EtcdApi.WatchRequest.newBuilder().setCreateRequest(
            EtcdApi.WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("b")).setRangeEnd(ByteString.copyFromUtf8("a"))).build();
    private static final StatusException END = Status.CANCELLED.asException();
    private static final long PROGRESS_MILLIS = 20;

    private final EtcdClient raftd;
    private final EtcdClient etcd;

    /// @param steps the requests that were sent; the responses to the last one differ
    public record Difference(List<String> steps, String raftd, String etcd) {
        /// Only the last request and its responses.
        String summary() {
            return "step " + steps.size() + ": " + steps.getLast() + "\nraftd: " + raftd + "\netcd:  " + etcd;
        }

        @Override
        public String toString() {
            return "raftd and etcd differ after " + steps.size() + " steps (revision " + ComparableForm.START
                    + " is that of the empty store):\n  "
                    + String.join("\n  ", steps) + "\nraftd: " + raftd + "\netcd:  " + etcd;
        }
    }

    public Comparison(EtcdClient raftd, EtcdClient etcd) {
        this.raftd = raftd;
        this.etcd = etcd;
    }

    /// Runs a sequence that starts with an empty store.
    ///
    /// @param patienceMillis how long to wait for events that only one server has sent
    /// @return null if all responses are equal
    public @Nullable Difference play(List<Step> steps, long patienceMillis) throws InterruptedException {
        try (Run run = new Run(reset(), patienceMillis)) {
            return run.play(steps);
        }
    }

    // Reset.

    /// Deletes all keys but one and brings both servers to the same revision.
    private long reset() throws InterruptedException {
        AuthReset.run(raftd, etcd);
        for (EtcdClient server : List.of(raftd, etcd)) {
            EtcdApi.LeaseLeasesResponse leases = server.call(Method.LEASES, EtcdApi.LeaseLeasesRequest.getDefaultInstance(),
                    EtcdApi.LeaseLeasesResponse.class);
            for (EtcdApi.LeaseStatus lease : leases.getLeasesList()) {
                server.call(Method.REVOKE, EtcdApi.LeaseRevokeRequest.newBuilder().setID(lease.getID()).build(),
                        EtcdApi.LeaseRevokeResponse.class);
            }
        }
        long revision = Math.max(put(raftd), put(etcd));
        for (EtcdClient server : List.of(raftd, etcd)) {
            while (put(server) <= revision) {
                // one put for each missing revision
            }
            server.call(Method.DELETE, EtcdApi.DeleteRangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build(),
                    EtcdApi.DeleteRangeResponse.class);
            long start = put(server);
            server.call(Method.COMPACT, EtcdApi.CompactionRequest.newBuilder().setRevision(start).setPhysical(true).build(),
                    EtcdApi.CompactionResponse.class);
        }
        return revision + 3;
    }

    private static long put(EtcdClient server) throws InterruptedException {
        return server.call(Method.PUT, EtcdApi.PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("start")).build(),
                EtcdApi.PutResponse.class).getHeader().getRevision();
    }

    // Running a sequence.

    /// A stream of watches on both servers.
    private record Streams(WatchLog raftdLog, StreamObserver<EtcdApi.WatchRequest> raftd, WatchLog etcdLog,
            StreamObserver<EtcdApi.WatchRequest> etcd) {}

    /// A request that was sent to both servers.
    ///
    /// @param steps the number of steps up to this request
    private record Sent(int steps, Message request, Future<Message> raftd, Future<Message> etcd) {}

    private final class Run implements AutoCloseable {
        private final long start;
        private final long patienceMillis;
        private final Map<Integer, Streams> watches = new TreeMap<>();
        private final List<Step> played = new ArrayList<>();
        /// Requests whose responses are not compared yet. Consecutive reads run concurrently.
        private final Queue<Sent> sent = new ArrayDeque<>();
        private final Map<String, String> raftdTokens = new TreeMap<>();
        private final Map<String, String> etcdTokens = new TreeMap<>();
        private long revision;
        private long compacted;

        Run(long start, long patienceMillis) {
            this.start = start;
            this.patienceMillis = patienceMillis;
            revision = start;
            compacted = start;
        }

        @Nullable
        Difference play(List<Step> steps) throws InterruptedException {
            for (Step step : steps) {
                Difference ofReads = step instanceof Step.Call call && call.method().isRead() ? null : compareSent();
                if (ofReads != null) {
                    return ofReads;
                }
                Message request = ComparableForm.absolute(step.request(), revision);
                Difference difference = switch (step) {
                    case Step.Call call -> {
                        // wait for the watches first, because a compaction may remove their unread revisions
                        Difference before = call.method() == Method.COMPACT ? compareWatches() : null;
                        played.add(new Step.Call(call.method(), request, call.user()));
                        yield before != null ? before : call(call.method(), request, call.user());
                    }
                    case Step.Watch watch -> {
                        // a cancelled watch loses its unread events
                        Difference before = watch.request().hasCancelRequest() ? compareWatches() : null;
                        played.add(new Step.Watch(watch.stream(), (EtcdApi.WatchRequest) request));
                        yield before != null ? before : watch(watch.stream(), (EtcdApi.WatchRequest) request);
                    }
                };
                if (difference != null) {
                    return difference;
                }
            }
            Difference ofReads = compareSent();
            return ofReads != null ? ofReads : compareWatches();
        }

        private @Nullable Difference difference(String inRaftd, String inEtcd) {
            return difference(played.size(), inRaftd, inEtcd);
        }

        private @Nullable Difference difference(int steps, String inRaftd, String inEtcd) {
            return inRaftd.equals(inEtcd) ? null : new Difference(played.stream().limit(steps).map(this::text).toList(), inRaftd, inEtcd);
        }

        private String text(Step sent) {
            String request = ComparableForm.text(ComparableForm.comparable(sent.request(), start));
            return switch (sent) {
                case Step.Call call -> call.method() + " " + request + (call.user().isEmpty() ? "" : " as " + call.user());
                case Step.Watch watch -> "WATCH on stream " + watch.stream() + " " + request;
            };
        }

        private @Nullable Difference call(Method method, Message request, String user) throws InterruptedException {
            sent.add(new Sent(played.size(), request, raftd.start(method, request, raftdTokens.get(user)),
                    etcd.start(method, request, etcdTokens.get(user))));
            return method.isRead() ? null : compareSent();
        }

        private @Nullable Difference compareSent() throws InterruptedException {
            while (!sent.isEmpty()) {
                Sent call = sent.remove();
                Answer answer = raftd.await(call.raftd);
                Answer inRaftd = comparable(answer);
                Answer etcdAnswer = etcd.await(call.etcd);
                Answer inEtcd = comparable(etcdAnswer);
                keepToken(call.request, answer, raftdTokens);
                keepToken(call.request, etcdAnswer, etcdTokens);
                if (!inRaftd.equals(inEtcd) && !isHashOfEarlierCompaction(call.request, answer, inEtcd)
                        && !isSameRefusalOfAHash(call.request, answer, inEtcd)) {
                    return difference(call.steps, inRaftd.text(), inEtcd.text());
                }
                if (call.request instanceof EtcdApi.CompactionRequest compaction && answer instanceof Answer.Response) {
                    compacted = compaction.getRevision();
                }
            }
            return null;
        }

        private static void keepToken(Message request, Answer answer, Map<String, String> tokens) {
            if (request instanceof EtcdApi.AuthenticateRequest login
                    && answer instanceof Answer.Response(EtcdApi.AuthenticateResponse response)) {
                tokens.put(login.getName(), response.getToken());
            }
        }

        /// See [KnownDifference#REFUSAL_OF_A_HASH].
        private static boolean isSameRefusalOfAHash(Message request, Answer inRaftd, Answer inEtcd) {
            return request instanceof EtcdApi.HashKVRequest && inRaftd instanceof Answer.Error(String text)
                    && inEtcd.text()
                            .equals(text.replaceFirst("^\\w+: etcdserver: ", "UNKNOWN: auth: ").replace("user name not", "user not"));
        }

        /// See [KnownDifference#HASH_OF_EARLIER_COMPACTION].
        private boolean isHashOfEarlierCompaction(Message request, Answer inRaftd, Answer inEtcd) {
            return request instanceof EtcdApi.HashKVRequest hash && hash.getRevision() < compacted && inEtcd instanceof Answer.Response
                    && inRaftd instanceof Answer.Error;
        }

        private Answer comparable(Answer answer) {
            if (!(answer instanceof Answer.Response(Message message))) {
                return answer;
            }
            Object header = message.getField(message.getDescriptorForType().findFieldByName("header"));
            revision = Math.max(revision, ((EtcdApi.ResponseHeader) header).getRevision());
            return new Answer.Response(ComparableForm.comparable(message, start));
        }

        private Streams open() {
            WatchLog raftdLog = new WatchLog(start);
            WatchLog etcdLog = new WatchLog(start);
            return new Streams(raftdLog, raftd.watch(raftdLog), etcdLog, etcd.watch(etcdLog));
        }

        private @Nullable Difference watch(int stream, EtcdApi.WatchRequest request) throws InterruptedException {
            Streams streams = watches.computeIfAbsent(stream, s -> open());
            int answers = streams.raftdLog.creations() + 1;
            int etcdAnswers = streams.etcdLog.creations() + 1;
            streams.raftd.onNext(request);
            streams.etcd.onNext(request);
            if (request.hasCancelRequest()) {
                return watch(stream, BARRIER);
            }
            if (!request.hasCreateRequest()) {
                return compareWatches();
            }
            // wait until both watches exist, so that both report all later changes
            boolean both = streams.raftdLog.await(() -> streams.raftdLog.creations() >= answers, patienceMillis)
                    && streams.etcdLog.await(() -> streams.etcdLog.creations() >= etcdAnswers, patienceMillis);
            return both ? null : difference("answered: " + streams.raftdLog.text(), "answered: " + streams.etcdLog.text());
        }

        /// Waits until raftd has reported the progress of all watches, and until both servers have sent the same events.
        private @Nullable Difference compareWatches() throws InterruptedException {
            for (Streams streams : watches.values()) {
                WatchLog log = streams.raftdLog;
                long end = System.nanoTime() + patienceMillis * 1_000_000;
                while (log.progress() < revision) {
                    if (System.nanoTime() > end) {
                        return difference("reports no progress to revision " + (revision - start + ComparableForm.START), "");
                    }
                    streams.raftd.onNext(PROGRESS);
                    log.await(() -> log.progress() >= revision, PROGRESS_MILLIS);
                }
                while (!streams.etcdLog.await(() -> streams.etcdLog.equalsContentOf(log), PROGRESS_MILLIS)) {
                    if (System.nanoTime() > end) {
                        return difference(log.text(), streams.etcdLog.text());
                    }
                }
                log.clear();
                streams.etcdLog.clear();
            }
            return null;
        }

        @Override
        public void close() {
            for (Streams streams : watches.values()) {
                streams.raftd.onError(END);
                streams.etcd.onError(END);
            }
        }
    }
}
