package dev.raftd.server.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.raftd.api.KeyValue;
import dev.raftd.server.http.GrpcCall;
import dev.raftd.server.kv.RangeCursor;
import dev.raftd.server.kv.RangeQuery;
import dev.raftd.server.kv.RangeResult;
import dev.raftd.server.kv.StoreRefusal;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.replica.Requests;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/// Sends a range of any size from one view. Only the last chunk has the header, `more` and `count`.
///
/// Confined to the call's event loop, except for [#nextChunk].
final class RangeStreamCall extends ChunkedCall {
    private static final int CHUNK_BYTES = 256 << 10;

    private final Requests requests;
    private final Headers headers;

    RangeStreamCall(GrpcCall call, Requests requests, Headers headers, Executor background, Set<ChunkedCall> openCalls) {
        super(call, "range", background, openCalls);
        this.requests = requests;
        this.headers = headers;
    }

    @Override
    public void message(byte[] message) throws InvalidProtocolBufferException {
        EtcdApi.RangeRequest request = EtcdApi.RangeRequest.parseFrom(message);
        CallReply.run(call, () -> {
            KvService.requireVoterIfLinearizable(requests, request);
            RangeQuery query = Messages.query(request);
            requests.read(request.getSerializable(), request.getSerializedSize(), CallReply.of(call, opened -> open(opened, query)));
        });
    }

    private void open(StoreView view, RangeQuery query) {
        StoreRefusal refusal = view.check(query.revision());
        if (refusal != null) {
            view.close();
            call.end(EtcdErrors.of(refusal));
            return;
        }
        RangeCursor cursor = view.cursor(query);
        start(() -> nextChunk(cursor), view::close);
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
