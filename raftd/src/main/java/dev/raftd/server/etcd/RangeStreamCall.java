package dev.raftd.server.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.raftd.api.KeyValue;
import dev.raftd.server.http.GrpcCall;
import dev.raftd.server.http.GrpcHandler;
import dev.raftd.server.http.GrpcStatus;
import dev.raftd.server.kv.RangeCursor;
import dev.raftd.server.kv.RangeQuery;
import dev.raftd.server.kv.RangeResult;
import dev.raftd.server.kv.StoreRefusal;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.replica.Requests;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Sends a range of any size from one view. The next chunk is created when the client has received the previous one. Only the last chunk
/// has the header, `more` and `count`.
///
/// Confined to the call's event loop, except for [#tick] and [#createChunk].
final class RangeStreamCall implements GrpcHandler {
    private static final int CHUNK_BYTES = 256 << 10;
    /// How long a client may take to read a chunk. The limit exists because the view keeps old versions in memory.
    private static final Duration STALL_MAX = Duration.ofMinutes(1);
    private static final GrpcStatus STALLED = new GrpcStatus(GrpcStatus.GrpcCode.DEADLINE_EXCEEDED,
            "raftd: the client stopped reading the range for " + STALL_MAX.toSeconds() + " s; request it again");

    private final GrpcCall call;
    private final Requests requests;
    private final Headers headers;
    private final Executor background;
    private final Set<RangeStreamCall> openStreams;
    private @Nullable StoreView view;
    private @Nullable RangeCursor cursor;
    private long stalledTicks;
    private boolean creatingChunk;
    private boolean ended;

    /// @param openStreams contains this call while it holds a view
    RangeStreamCall(GrpcCall call, Requests requests, Headers headers, Executor background, Set<RangeStreamCall> openStreams) {
        this.call = call;
        this.requests = requests;
        this.headers = headers;
        this.background = background;
        this.openStreams = openStreams;
    }

    @Override
    public void message(byte[] message) throws InvalidProtocolBufferException {
        EtcdApi.RangeRequest request = EtcdApi.RangeRequest.parseFrom(message);
        CallReply.run(call, () -> {
            KvService.requireVoterIfLinearizable(requests, request);
            RangeQuery query = Messages.query(request);
            requests.read(request.getSerializable(), CallReply.of(call, opened -> start(opened, query)));
        });
    }

    private void start(StoreView opened, RangeQuery query) {
        view = opened;
        openStreams.add(this);
        StoreRefusal refusal = opened.check(query.revision());
        if (refusal != null) {
            end(EtcdErrors.of(refusal));
            return;
        }
        cursor = opened.cursor(query);
        writable();
    }

    @Override
    public void writable() {
        RangeCursor from = cursor;
        if (creatingChunk) {
            return;
        }
        if (ended) {
            close();
        } else if (from != null && call.isWritable()) {
            creatingChunk = true;
            background.execute(() -> createChunk(from));
        }
    }

    private void createChunk(RangeCursor from) {
        try {
            EtcdApi.RangeResponse chunk = nextChunk(from);
            call.execute(() -> send(chunk));
        } catch (RuntimeException | Error e) {
            call.execute(() -> end(new GrpcStatus(GrpcStatus.GrpcCode.INTERNAL, "raftd: cannot read the range; see the member's log")));
            throw e;
        }
    }

    private EtcdApi.RangeResponse nextChunk(RangeCursor from) {
        List<KeyValue> kvs = from.next(CHUNK_BYTES);
        if (from.hasNext()) {
            return EtcdApi.RangeResponse.newBuilder().addAllKvs(kvs.stream().map(Messages::keyValue).toList()).build();
        }
        RangeResult result = from.result(kvs);
        return Messages.range(headers.at(result.revision()), result);
    }

    private void send(EtcdApi.RangeResponse chunk) {
        creatingChunk = false;
        stalledTicks = 0;
        call.send(EtcdApi.RangeStreamResponse.newBuilder().setRangeResponse(chunk).build());
        if (chunk.hasHeader()) {
            end(GrpcStatus.OK);
        } else {
            writable();
        }
    }

    /// Must be called every [EtcdServices#TICK].
    void tick() {
        call.execute(() -> {
            if (!creatingChunk && !ended && ++stalledTicks > STALL_MAX.dividedBy(EtcdServices.TICK)) {
                end(STALLED);
            }
        });
    }

    private void end(GrpcStatus status) {
        ended = true;
        close();
        call.end(status);
    }

    @Override
    public void cancelled() {
        ended = true;
        if (!creatingChunk) {
            close();
        }
    }

    private void close() {
        openStreams.remove(this);
        cursor = null;
        if (view != null) {
            view.close();
            view = null;
        }
    }
}
