package dev.raftd.server.protocol.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import dev.raftd.api.Bytes;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.access.gate.Credential;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.access.gate.RequestLimits;
import dev.raftd.server.access.gate.RequestMemory;
import dev.raftd.server.base.memory.Budgets;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.net.ListenerRole;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.network.transport.PeerDialer;
import dev.raftd.server.protocol.etcd.EtcdApi.WatchCreateRequest;
import dev.raftd.server.protocol.etcd.EtcdApi.WatchResponse;
import dev.raftd.server.protocol.grpc.CallMetadata;
import dev.raftd.server.protocol.grpc.GrpcCall;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import dev.raftd.server.protocol.grpc.MessageOutput;
import dev.raftd.server.protocol.http.FakeRequests;
import dev.raftd.server.replica.watch.Watches;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The behaviour of watch streams that clients of etcd rely on.
final class WatchStreamTest {
    private final KvStore store = new KvStore();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Watches watches = new Watches(store::view, tasks::add);
    private final Gate gate = new Gate(new HttpConfig(1, "127.0.0.1", Set.of()), RequestLimits.DEFAULT, Gate.Security.DEFAULT,
            new FakeRequests(),
            watches,
            new PeerDialer(), new Budgets(MemoryPlan.of(1 << 30)), null);
    private final Client client = new Client();
    private final WatchStream stream;

    WatchStreamTest() {
        store.publish();
        stream = new WatchStream(client, gate.watches(), new Headers(1, 1, () -> 1, this::revision, () -> 1), new EventMessages(),
                ended -> {});
    }

    private long revision() {
        try (StoreView view = store.view()) {
            return view.revision();
        }
    }

    /// Records the responses. It can stop reading.
    private static final class Client implements GrpcCall {
        private final List<WatchResponse> received = new ArrayList<>();
        private boolean reads = true;
        private long freeBytes = Long.MAX_VALUE;
        private int refusals;
        private Runnable retry = () -> {};

        @Override
        public boolean reserve(long bytes, Runnable retry) {
            if (bytes > freeBytes) {
                refusals++;
                this.retry = retry;
                return false;
            }
            freeBytes -= bytes;
            return true;
        }

        @Override
        public CallMetadata metadata() {
            return new CallMetadata(false, null);
        }

        @Override
        public Caller caller() {
            return new Caller("127.0.0.1:1", ListenerRole.CLIENTS, false, Credential.ABSENT);
        }

        @Override
        public RequestMemory memory() {
            throw new AssertionError("watches have their own memory");
        }

        @Override
        public void stream(StreamedResponse.Body body, Consumer<GrpcStatus> ended) {
            throw new AssertionError("watches send messages");
        }

        @Override
        public MessageOutput messages(StreamedResponse out) {
            throw new AssertionError("watches send messages");
        }

        @Override
        public void send(MessageLite message) {
            received.add((WatchResponse) message);
        }

        @Override
        public void sendEncoded(byte[] message) {
            throw new AssertionError("watches send messages");
        }

        @Override
        public void end(GrpcStatus status) {
            throw new AssertionError("the client ends the call");
        }

        @Override
        public boolean isWritable() {
            return reads;
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }
    }

    private void apply(Command command) {
        long index = store.appliedIndex() + 1;
        store.apply(
                new Entry(1, index, EntryType.NORMAL, CommandCodec.encode(new Proposal(new ProposalOrigin(1, 7, index), null, command))));
        store.publish();
        watches.changed();
    }

    private void put(String key, String value) {
        apply(Write.put(Bytes.utf8(key), Bytes.utf8(value)));
    }

    private void request(EtcdApi.WatchRequest.Builder request) {
        try {
            stream.message(request.build().toByteArray());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private static WatchCreateRequest.Builder watch(String key) {
        return WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    }

    private void create(WatchCreateRequest.Builder request) {
        request(EtcdApi.WatchRequest.newBuilder().setCreateRequest(request));
        run();
    }

    private void cancel(long id) {
        request(EtcdApi.WatchRequest.newBuilder().setCancelRequest(EtcdApi.WatchCancelRequest.newBuilder().setWatchId(id)));
    }

    private void requestProgress() {
        request(EtcdApi.WatchRequest.newBuilder().setProgressRequest(EtcdApi.WatchProgressRequest.getDefaultInstance()));
    }

    private void run() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    /// The responses since the last call, such as `0 created@1`, `0 +a=1@2`, `-1 progress@2`.
    private List<String> received() {
        run();
        List<String> lines = new ArrayList<>();
        for (WatchResponse r : client.received) {
            String id = r.getWatchId() + " ";
            String at = "@" + r.getHeader().getRevision();
            if (r.getCreated()) {
                lines.add(id + "created" + at);
            }
            if (r.getCanceled()) {
                lines.add(id + "canceled" + at + (r.getCompactRevision() == 0 ? "" : " compacted " + r.getCompactRevision())
                        + (r.getCancelReason().isEmpty() ? "" : " " + r.getCancelReason()));
            }
            if (!r.getCreated() && !r.getCanceled() && r.getEventsCount() == 0) {
                lines.add(id + "progress" + at);
            }
            r.getEventsList().forEach(e -> lines.add(id + (e.getType() == EtcdApi.Event.EventType.PUT ? "+" : "-")
                    + e.getKv().getKey().toStringUtf8() + "=" + e.getKv().getValue().toStringUtf8() + "@" + e.getKv().getModRevision()
                    + (e.hasPrevKv() ? " was " + e.getPrevKv().getValue().toStringUtf8() : "")));
        }
        client.received.clear();
        return lines;
    }

    @Test
    void creationsAreConfirmedInOrderAndBeforeEvents() {
        put("a", "1");
        create(watch("a").setStartRevision(2));
        create(watch("b").setWatchId(7));
        create(watch("a"));
        put("a", "2");
        put("b", "1");
        assertThat(received()).containsSubsequence("0 created@2", "7 created@2", "1 created@2", "1 +a=2@3")
                .containsSubsequence("0 created@2", "0 +a=1@2", "0 +a=2@3").contains("7 +b=1@4").hasSize(7);
        put("a", "3");
        assertThat(received()).containsExactlyInAnyOrder("0 +a=3@5", "1 +a=3@5");
    }

    @Test
    void rejectedCreationsLeaveTheStreamOpen() {
        create(watch("a").setWatchId(1));
        create(watch("a").setWatchId(1));
        create(watch("b").setRangeEnd(ByteString.copyFromUtf8("a")));
        create(watch("c"));
        create(watch("d"));
        assertThat(received()).containsExactly("1 created@1", "-1 created@1",
                "-1 canceled@1 mvcc: duplicate watch ID provided on the WatchStream", "-1 created@1",
                "-1 canceled@1 mvcc: watcher range is empty", "0 created@1", "2 created@1");
    }

    @Test
    void onlyCancellationsOfKnownWatchesAreConfirmed() {
        create(watch("a"));
        cancel(5);
        cancel(0);
        cancel(0);
        put("a", "1");
        assertThat(received()).as("no event follows; the header has the store's revision, even if watches lag behind")
                .containsExactly("0 created@1", "0 canceled@2");
    }

    @Test
    void allWatchesOfAStreamEndWithItsCall() {
        create(watch("a"));
        create(watch("b"));
        stream.cancelled();
        run();
        assertThat(watches.count()).isZero();
    }

    @Test
    void aWatchFromACompactedRevisionIsCreatedAndCancelled() {
        put("a", "1");
        put("a", "2");
        put("a", "3");
        apply(new Command.Compact(3));
        create(watch("a").setStartRevision(2));
        create(watch("a").setStartRevision(3).setPrevKv(true));
        assertThat(received()).containsExactly("0 created@4", "0 canceled@0 compacted 3", "1 created@4", "1 +a=2@3", "1 +a=3@4 was 2");
        requestProgress();
        assertThat(received()).as("the ended watch does not delay progress").containsExactly("-1 progress@4");
        cancel(0);
        assertThat(received()).containsExactly("0 canceled@4");
    }

    @Test
    void aWatchFromANegativeRevisionIsRefused() {
        put("a", "1");
        create(watch("a").setStartRevision(-1));
        assertThat(received()).containsExactly("-1 created@2", "-1 canceled@2 etcdserver: mvcc: required revision has been compacted");
    }

    @Test
    void deletesContainThePreviousVersionOnlyIfRequested() {
        create(watch("a").setPrevKv(true));
        create(watch("a"));
        put("a", "1");
        apply(Write.delete(Bytes.utf8("a")));
        assertThat(received()).contains("0 +a=1@2", "0 -a=@3 was 1", "1 -a=@3");
    }

    @Test
    void onlyTheFirstOfTwoChangesInARevisionHasAPreviousVersion() {
        create(watch("a").setPrevKv(true));
        put("a", "1");
        Bytes a = Bytes.utf8("a");
        apply(new Write(List.of(), List.of(new Operation.Delete(KeyRange.from(a), false), new Operation.Put(a, Bytes.utf8("2"))),
                List.of()));
        assertThat(received()).containsExactly("0 created@1", "0 +a=1@2", "0 -a=@3 was 1", "0 +a=2@3");
    }

    // progress

    @Test
    void progressIsReportedAfterAllEventsUpToIt() {
        create(watch("a"));
        put("a", "1");
        requestProgress();
        put("a", "2");
        assertThat(received()).containsExactly("0 created@1", "0 +a=1@2", "0 +a=2@3", "-1 progress@3");
    }

    @Test
    void progressDoesNotOvertakeAWatchThatIsCreatedAfterTheRequest() {
        for (int i = 0; i < 2_500; i++) {
            put("a", "");
        }
        requestProgress();
        create(watch("a").setStartRevision(2));
        assertThat(received().stream().filter(line -> !line.contains("+a"))).containsExactly("-1 progress@2501", "0 created@2501");
    }

    @Test
    void progressWaitsForASlowWatch() {
        create(watch("slow"));
        create(watch("a"));
        assertThat(received()).hasSize(2);
        client.reads = false;
        String large = "x".repeat(600_000);
        put("slow", large);
        put("slow", large);
        assertThat(received()).hasSize(2);
        put("slow", "last");
        requestProgress();
        assertThat(received()).as("the client has not read two events, and a third one is pending").isEmpty();
        client.reads = true;
        stream.writable();
        assertThat(received()).containsExactly("0 +slow=last@4");
        requestProgress();
        assertThat(received()).containsExactly("-1 progress@4");
    }

    @Test
    void progressWaitsForAWatchWithAFutureStartRevision() {
        create(watch("a").setStartRevision(4));
        put("a", "1");
        requestProgress();
        assertThat(received()).containsExactly("0 created@1");
        put("a", "2");
        requestProgress();
        put("a", "3");
        assertThat(received()).containsExactly("0 +a=3@4", "-1 progress@4");
    }

    @Test
    void idleWatchesReportProgressIfRequested() {
        create(watch("a").setProgressNotify(true));
        create(watch("a"));
        put("b", "1");
        assertThat(received()).hasSize(2);
        stream.reportProgress();
        assertThat(received()).as("within one interval after the start").containsExactly("0 progress@2");
        put("b", "2");
        stream.reportProgress();
        assertThat(received()).containsExactly("0 progress@3");
        put("a", "1");
        received();
        stream.reportProgress();
        assertThat(received()).as("the event already contained the revision").isEmpty();
    }

    // flow control

    @Test
    void aClientThatDoesNotReadReceivesALimitedPartOfTheHistory() {
        for (int i = 0; i < 200; i++) {
            put("a", "x".repeat(100_000));
        }
        client.reads = false;
        create(watch("a").setStartRevision(2));
        assertLimitedUntilTheClientReads(200, 4 << 20);
    }

    @Test
    void aHistoryIsSentInResponsesThatClientsAcceptByDefault() {
        for (int i = 0; i < 2_000; i++) {
            put("a", "x".repeat(3_000));
        }
        create(watch("a").setStartRevision(1).setPrevKv(true));
        assertThat(client.received).allMatch(response -> response.getSerializedSize() < 4 << 20);
        assertThat(client.received.stream().mapToInt(WatchResponse::getEventsCount).sum()).isEqualTo(2_000);
    }

    /// etcd's tests of fragments expect this.
    @Test
    void theFragmentsOfAHistoryOfTenMebibytesFormOneResponse() {
        for (int i = 0; i < 10; i++) {
            put("a", "x".repeat(1 << 20));
        }
        create(watch("a").setStartRevision(1).setFragment(true));
        assertThat(client.received.stream().skip(1).filter(response -> !response.getFragment())).containsExactly(client.received.getLast());
        assertThat(client.received.stream().mapToInt(WatchResponse::getEventsCount).sum()).isEqualTo(10);
    }

    @Test
    void previousValuesCountTowardsTheLimitOfACurrentWatch() {
        for (int i = 0; i < 100; i++) {
            put("k" + i, "x".repeat(100_000));
        }
        create(watch("k").setRangeEnd(ByteString.copyFromUtf8("l")).setPrevKv(true));
        client.reads = false;
        for (int i = 0; i < 100; i++) {
            apply(Write.delete(Bytes.utf8("k" + i)));
        }
        run();
        assertLimitedUntilTheClientReads(100, 3 << 20);
    }

    /// A client that resumes after the revision in the header must not skip events.
    @Test
    void theHeaderOfOldEventsDoesNotCoverLaterOnes() {
        for (int i = 0; i < 4; i++) {
            put("a", "x".repeat(1 << 20));
        }
        create(watch("a").setStartRevision(2));
        assertThat(client.received).extracting(r -> r.getHeader().getRevision()).containsExactly(5L, 3L, 5L);
    }

    private void assertLimitedUntilTheClientReads(int events, int bytesMax) {
        assertThat(client.received.stream().mapToInt(WatchResponse::getSerializedSize).sum()).isLessThan(bytesMax);
        client.reads = true;
        stream.writable();
        run();
        assertThat(client.received.stream().flatMap(r -> r.getEventsList().stream()).map(e -> e.getKv().getModRevision()))
                .hasSize(events).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void pausedWatchesResumeOnlyUntilOneFindsNoMemory() {
        int count = 100;
        for (int i = 0; i < count; i++) {
            create(watch("a"));
        }
        client.freeBytes = 0;
        put("a", "x".repeat(1_000));
        received();
        client.refusals = 0;
        for (int i = 0; i < count; i++) {
            client.freeBytes = 1_500;
            client.retry.run();
            assertThat(received()).hasSize(1);
        }
        assertThat(client.refusals).as("reads whose events were discarded").isLessThan(count);
    }

    // fragments

    private void putTogether(int keys, String value) {
        apply(new Write(List.of(), IntStream.range(0, keys)
                .<Operation>mapToObj(i -> new Operation.Put(Bytes.utf8("k" + i), Bytes.utf8(value))).toList(), List.of()));
    }

    @Test
    void aRevisionIsSplitOnlyIfFragmentsWereRequested() {
        ByteString end = ByteString.copyFromUtf8("l");
        create(watch("k").setRangeEnd(end));
        create(watch("k").setRangeEnd(end).setFragment(true));
        received();
        putTogether(5, "x".repeat(400_000));
        run();
        assertThat(client.received.stream().filter(r -> r.getWatchId() == 0)).singleElement()
                .satisfies(r -> assertThat(r.getEventsCount()).isEqualTo(5));
        assertThat(client.received.stream().filter(r -> r.getWatchId() == 1).map(WatchResponse::getFragment)).containsExactly(true, true,
                false);
        assertThat(client.received.stream().filter(r -> r.getWatchId() == 1).mapToInt(WatchResponse::getEventsCount).sum()).isEqualTo(5);
    }

    @Test
    void aClientCanJoinTheFragmentsOfSeveralRevisions() {
        put("k", "1");
        putTogether(4, "x".repeat(500_000));
        ByteString end = ByteString.copyFromUtf8("l");
        create(watch("k").setRangeEnd(end).setStartRevision(1).setFragment(true));
        create(watch("k").setRangeEnd(end).setStartRevision(1));
        run();
        List<WatchResponse> joined = client.received.stream().filter(r -> r.getWatchId() == 0 && r.getEventsCount() > 0).toList();
        assertThat(joined).extracting(WatchResponse::getFragment).containsExactly(true, false);
        assertThat(joined).as("the client keeps the first header").allMatch(r -> r.getHeader().getRevision() == 3);
        assertThat(client.received.stream().filter(r -> r.getWatchId() == 1 && r.getEventsCount() > 0).toList())
                .extracting(WatchResponse::getFragment).containsExactly(false);
    }

    /// Each part has the revision of its last event. A client that resumed after a later one would miss events.
    @Test
    void aHistoryIsSentInSmallerPartsIfMemoryIsLow() {
        client.freeBytes = 1_500_000;
        for (int i = 0; i < 4; i++) {
            put("k", "x".repeat(600_000));
        }
        create(watch("k").setStartRevision(1));
        client.freeBytes = 1_500_000;
        client.retry.run();
        run();
        assertThat(client.received.stream().filter(r -> r.getEventsCount() > 0).map(r -> r.getHeader().getRevision()))
                .containsExactly(3L, 5L);
    }

    @Test
    void filtersLeaveOutPutsOrDeletes() {
        create(watch("a").addFilters(WatchCreateRequest.FilterType.NOPUT));
        create(watch("a").addFilters(WatchCreateRequest.FilterType.NODELETE));
        received();
        put("a", "1");
        assertThat(received()).containsExactly("1 +a=1@2");
        apply(Write.of(new Operation.Delete(KeyRange.of(Bytes.utf8("a")), false)));
        assertThat(received()).singleElement().asString().startsWith("0 -a");
    }

    @Test
    void aLiveWatchCatchesUpInSmallResponses() {
        create(watch("a"));
        client.reads = false;
        for (int i = 0; i < 100; i++) {
            put("a", "x".repeat(100_000));
        }
        run();
        assertLimitedUntilTheClientReads(100, 3 << 20);
        assertThat(client.received).extracting(WatchResponse::getSerializedSize).allMatch(size -> size < 4 << 20);
    }
}
