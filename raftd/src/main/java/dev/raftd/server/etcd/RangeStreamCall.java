package dev.raftd.server.etcd;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.raftd.api.KeyValue;
import dev.raftd.server.http.AsyncSemaphore;
import dev.raftd.server.http.PendingCall;
import dev.raftd.server.kv.RangeCursor;
import dev.raftd.server.kv.RangeQuery;
import dev.raftd.server.kv.RangeResult;
import dev.raftd.server.kv.StoreRefusal;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.replica.Requests;
import java.util.List;
import java.util.concurrent.Executor;

/// Sends a range of any size from one view. Only the last chunk has the header, `more` and `count`.
///
/// Confined to the call's event loop, except for [#nextChunk].
final class RangeStreamCall extends ChunkedCall {
    private static final int CHUNK_BYTES = 256 << 10;
    /// Maximum number of concurrent streams in key order. Further streams wait without a view.
    static final int STREAMS_MAX = 64;
    /// A stream in another order keeps a page of several megabytes, so it counts as this many streams.
    private static final int SORTED_PERMITS = 8;

    private final Requests requests;
    private final Headers headers;
    private final PendingCall pending;
    private final AsyncSemaphore permits;

    RangeStreamCall(PendingCall call, Requests requests, Headers headers, Executor background, AsyncSemaphore permits,
            ChunkedCalls openCalls) {
        super(call, "range", background, openCalls);
        this.requests = requests;
        this.headers = headers;
        this.permits = permits;
        pending = call;
    }

    @Override
    public void message(byte[] message) throws InvalidProtocolBufferException {
        EtcdApi.RangeRequest request = DiscardUnknownFieldsParser.wrap(EtcdApi.RangeRequest.parser()).parseFrom(message);
        CallReply.run(call, () -> {
            KvService.requireVoterIfLinearizable(requests, request);
            RangeQuery query = Messages.query(request);
            boolean serializable = request.getSerializable();
            pending.hold(message.length);
            pending.acquire(permits, query.order().equals(RangeQuery.RangeOrder.BY_KEY) ? 1 : SORTED_PERMITS,
                    () -> requests.read(serializable, CallReply.of(call, opened -> open(opened, query))));
        });
    }

    @Override
    public void cancelled() {
        pending.cancelled();
        super.cancelled();
    }

    private void open(StoreView view, RangeQuery query) {
        StoreRefusal refusal = view.check(query.revision());
        if (refusal != null) {
            view.close();
            call.end(EtcdErrors.of(refusal));
            return;
        }
        RangeCursor cursor = view.cursor(query);
        start(view, () -> nextChunk(cursor), () -> {
            view.close();
            pending.release();
        });
    }

    private ResponseChunk nextChunk(RangeCursor from) {
        List<KeyValue> kvs = from.next(CHUNK_BYTES);
        if (from.hasNext()) {
            return chunk(EtcdApi.RangeResponse.newBuilder().addAllKvs(kvs.stream().map(Messages::keyValue).toList()).build());
        }
        RangeResult result = from.result(kvs);
        return chunk(Messages.range(headers.at(result.revision()), result));
    }

    private static ResponseChunk chunk(EtcdApi.RangeResponse part) {
        return new ResponseChunk(List.of(EtcdApi.RangeStreamResponse.newBuilder().setRangeResponse(part).build()), part.hasHeader());
    }
}
