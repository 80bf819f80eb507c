package dev.raftd.server.protocol.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.raftd.server.protocol.grpc.GrpcException;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.OperationResult;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Invalid requests, and the error texts that etcd's clients compare to detect the reason.
final class MessagesTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    @Test
    void anEmptyRangeEndSelectsOneKeyAndAZeroByteAllFollowingKeys() throws GrpcException {
        assertThat(Messages.range(KEY, ByteString.EMPTY).isSingle()).isTrue();
        assertThat(Messages.range(KEY, ZERO)).isEqualTo(KeyRange.from(Messages.bytes(KEY)));
        assertThat(Messages.range(ZERO, ZERO)).isEqualTo(KeyRange.ALL);
    }

    @Test
    void negativeLimitsAndRevisionsAreIgnored() throws GrpcException {
        RangeQuery query = Messages.query(EtcdApi.RangeRequest.newBuilder().setKey(KEY).setLimit(-1).setRevision(-5).build());
        assertThat(query.limit()).isZero();
        assertThat(query.revision()).isZero();
    }

    @Test
    void errorTextsAreTheSameAsInEtcd() {
        assertThatThrownBy(() -> Messages.put(EtcdApi.PutRequest.getDefaultInstance())).hasMessage("etcdserver: key is not provided");
        assertThatThrownBy(() -> Messages.put(EtcdApi.PutRequest.newBuilder().setKey(KEY).setValue(KEY).setIgnoreValue(true).build()))
                .hasMessage("etcdserver: value is provided");
        assertThatThrownBy(() -> Messages.put(EtcdApi.PutRequest.newBuilder().setKey(KEY).setLease(1).setIgnoreLease(true).build()))
                .hasMessage("etcdserver: lease is provided");
        assertThatThrownBy(() -> Messages.query(EtcdApi.RangeRequest.newBuilder().setKey(KEY).setSortOrderValue(7).build()))
                .hasMessage("etcdserver: invalid sort option");
        assertThatThrownBy(() -> Messages.transaction(
                EtcdApi.TxnRequest.newBuilder().addSuccess(EtcdApi.RequestOp.getDefaultInstance()).build(), 1))
                .hasMessage("etcdserver: key not found");
    }

    @Test
    void operationsAreCountedBeforeTheyAreChecked() {
        EtcdApi.RequestOp empty = EtcdApi.RequestOp.getDefaultInstance();
        EtcdApi.TxnRequest two = EtcdApi.TxnRequest.newBuilder().addSuccess(empty).addSuccess(empty).build();
        assertThatThrownBy(() -> Messages.transaction(two, 1)).hasMessage("etcdserver: too many operations in txn request");
        EtcdApi.TxnRequest nested = EtcdApi.TxnRequest.newBuilder().addFailure(EtcdApi.RequestOp.newBuilder().setRequestTxn(two)).build();
        assertThatThrownBy(() -> Messages.transaction(nested, 2)).hasMessage("etcdserver: too many operations in txn request");
        assertThatThrownBy(() -> Messages.transaction(nested, 3)).hasMessage("etcdserver: key not found");
    }

    @Test
    void aNestedTransactionHasAnEmptyHeader() {
        EtcdApi.TxnResponse response = Messages.transaction(EtcdApi.ResponseHeader.newBuilder().setRevision(5).build(), true,
                List.of(new OperationResult.NestedResult(true, List.of())));
        assertThat(response.getResponses(0).getResponseTxn().hasHeader()).isTrue();
        assertThat(response.getResponses(0).getResponseTxn().getHeader()).isEqualTo(EtcdApi.ResponseHeader.getDefaultInstance());
    }

    /// Whether a compare holds in an empty store.
    private static boolean holds(EtcdApi.Compare.Builder compare) throws GrpcException {
        KvStore store = new KvStore();
        store.publish();
        try (StoreView view = store.view()) {
            Write write = Messages.transaction(EtcdApi.TxnRequest.newBuilder().addCompare(compare.setKey(KEY)).build(), 1);
            return ((WriteResult.Applied) view.read(write)).succeeded();
        }
    }

    @Test
    void unknownComparesBehaveAsInEtcd() throws GrpcException {
        assertThat(holds(EtcdApi.Compare.newBuilder().setResultValue(9).setVersion(5))).isTrue();
        assertThat(holds(EtcdApi.Compare.newBuilder().setResultValue(9).setTarget(EtcdApi.Compare.CompareTarget.VALUE))).isFalse();
        assertThat(holds(EtcdApi.Compare.newBuilder().setTargetValue(9).setVersion(5))).isTrue();
        assertThat(holds(EtcdApi.Compare.newBuilder().setTargetValue(9).setResult(EtcdApi.Compare.CompareResult.NOT_EQUAL))).isFalse();
    }
}
