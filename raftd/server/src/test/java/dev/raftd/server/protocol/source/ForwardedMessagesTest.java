package dev.raftd.server.protocol.source;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.raftd.api.Bytes;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.store.kv.Compare;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.Write;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class ForwardedMessagesTest {
    private static final Bytes KEY = Bytes.utf8("k");

    private static String hex(ByteString key, ByteString end) {
        return HexFormat.of().formatHex(key.toByteArray()) + "-" + HexFormat.of().formatHex(end.toByteArray());
    }

    private static String text(Message message) {
        return TextFormat.printer().emittingSingleLine(true).printToString(message).strip();
    }

    private static EtcdApi.RequestOp request(Operation operation) {
        return ForwardedMessages.transaction(Write.of(operation)).getSuccess(0);
    }

    private static EtcdApi.Compare request(Compare compare) {
        return ForwardedMessages.transaction(new Write(List.of(compare), List.of(), List.of())).getCompare(0);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            one key,                        6b,   6b00, 6b-
            the lowest key,                 00,   0000, 00-
            a range,                        6b,   6d,   6b-6d
            a range that ends with a zero,  6b,   6c00, 6b-6c00
            no upper bound,                 6b,   '',   6b-00
            all keys,                       00,   '',   00-00
            an end below the start,         6d,   6b,   6d-6b
            an end of one zero byte,        6b,   00,   61-61
            the same from the lowest key,   00,   00,   61-61
            """)
    void aRangeSelectsTheSameKeysInEtcd(String what, String from, String to, String expected) {
        KeyRange keys = new KeyRange(Bytes.of(HexFormat.of().parseHex(from)), Bytes.of(HexFormat.of().parseHex(to)));
        EtcdApi.DeleteRangeRequest delete = request(new Operation.Delete(keys, false)).getRequestDeleteRange();
        assertThat(hex(delete.getKey(), delete.getRangeEnd())).as(what).isEqualTo(expected);
        EtcdApi.Compare compare = request(new Compare(keys, Compare.Relation.EQUAL, new Compare.VersionOperand(0)));
        assertThat(hex(compare.getKey(), compare.getRangeEnd())).as(what).isEqualTo(expected);
    }

    @ParameterizedTest
    @EnumSource
    void aCompareKeepsItsRelation(Compare.Relation relation) {
        assertThat(request(new Compare(KeyRange.of(KEY), relation, new Compare.VersionOperand(1))).getResult().name())
                .isEqualTo(relation.name());
    }

    @Test
    void aCompareKeepsItsOperand() {
        List<Compare.Operand> operands = List.of(new Compare.VersionOperand(1), new Compare.CreateRevision(2), new Compare.ModRevision(3),
                new Compare.Value(KEY), new Compare.LeaseOperand(-5));
        assertThat(operands).map(operand -> text(request(new Compare(KeyRange.of(KEY), Compare.Relation.EQUAL, operand))))
                .containsExactly("key: \"k\" version: 1", "target: CREATE key: \"k\" create_revision: 2",
                        "target: MOD key: \"k\" mod_revision: 3", "target: VALUE key: \"k\" value: \"k\"",
                        "target: LEASE key: \"k\" lease: -5");
    }

    @Test
    void noOperationAsksForKeysOrValues() {
        assertThat(text(request(new Operation.Put(KEY, KEY, 7L, true)))).isEqualTo("request_put { key: \"k\" value: \"k\" lease: 7 }");
        assertThat(text(request(new Operation.Put(KEY, null, null, true))))
                .isEqualTo("request_put { key: \"k\" ignore_value: true ignore_lease: true }");
        assertThat(text(request(new Operation.Delete(KeyRange.of(KEY), true)))).isEqualTo("request_delete_range { key: \"k\" }");
        assertThat(text(request(RangeQuery.of(KeyRange.from(KEY)).at(4).limit(5))))
                .isEqualTo("request_range { key: \"k\" revision: 4 count_only: true }");
    }

    @Test
    void aNestedTransactionKeepsBothBranches() {
        Write nested = new Write(List.of(), List.of(new Operation.Put(KEY, Bytes.EMPTY)), List.of(Write.delete(KEY)));
        assertThat(text(request(nested))).isEqualTo("request_txn { success { request_put { key: \"k\" } } "
                + "failure { request_txn { success { request_delete_range { key: \"k\" } } } } }");
    }

    @ParameterizedTest
    @CsvSource({"response_put {}, true", "response_delete_range { deleted: 1 }, true", "response_delete_range {}, false",
            "response_range { count: 1 }, false", "response_txn {}, false", "response_txn { responses { response_put {} } }, true"})
    void onlyAPutOrADeletedKeyMakesARevision(String result, boolean expected) throws TextFormat.ParseException {
        EtcdApi.TxnResponse response = TextFormat.parse("responses { response_range {} } responses { " + result + " }",
                EtcdApi.TxnResponse.class);
        assertThat(ForwardedMessages.hasChanges(response)).isEqualTo(expected);
    }
}
