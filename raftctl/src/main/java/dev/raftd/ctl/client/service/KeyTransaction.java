package dev.raftd.ctl.client.service;

import dev.raftd.api.TxnRequest;
import dev.raftd.api.TxnRequest.TxnCondition;
import dev.raftd.api.TxnRequest.TxnOperation;
import java.util.List;
import java.util.Optional;

/// A transaction as etcdctl's language describes it.
public record KeyTransaction(List<TxnCondition> conditions, List<KvOperation> then, List<KvOperation> otherwise) {
    /// The same transaction in raftd's own API, where a write can be retried safely; empty if only etcd's API can express it.
    public Optional<TxnRequest> plain() {
        return plain(then).flatMap(first -> plain(otherwise).map(second -> new TxnRequest(conditions, first, second)));
    }

    private static Optional<List<TxnOperation>> plain(List<KvOperation> operations) {
        List<TxnOperation> plain = operations.stream().flatMap(operation -> operation.plain().stream()).toList();
        return plain.size() == operations.size() ? Optional.of(plain) : Optional.empty();
    }
}
