package dev.raftd.ctl.client.service;

import dev.raftd.api.TxnRequest;
import dev.raftd.api.TxnRequest.TxnCondition;
import dev.raftd.ctl.client.service.KvOperation.GetKeys;
import java.util.List;
import java.util.stream.Stream;

/// A transaction as etcdctl's language describes it.
public record KeyTransaction(List<TxnCondition> conditions, List<KvOperation> then, List<KvOperation> otherwise) {
    public static KeyTransaction of(KvOperation operation) {
        return new KeyTransaction(List.of(), List.of(operation), List.of());
    }

    TxnRequest request() {
        return new TxnRequest(conditions, then.stream().map(KvOperation::step).toList(),
                otherwise.stream().map(KvOperation::step).toList());
    }

    boolean isReadOnly() {
        return operations().allMatch(GetKeys.class::isInstance);
    }

    /// Whether the transaction only reads, and every read accepts stale keys.
    boolean isSerializable() {
        return operations().findAny().isPresent() && operations().allMatch(each -> each instanceof GetKeys get && get.serializable());
    }

    private Stream<KvOperation> operations() {
        return Stream.concat(then.stream(), otherwise.stream());
    }
}
