package dev.raftd.ctl.view;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.KeyValue;
import dev.raftd.ctl.client.service.EtcdGateway;
import dev.raftd.ctl.client.service.KeyResult;
import dev.raftd.ctl.client.service.KeyTransaction;
import dev.raftd.ctl.client.service.KvOperation.DeleteKeys;
import dev.raftd.ctl.client.service.KvOperation.GetKeys;
import dev.raftd.ctl.client.service.KvOperation.KeyDetail;
import dev.raftd.ctl.client.service.KvOperation.PutKey;
import dev.raftd.ctl.client.service.KvOperation;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import java.util.List;
import java.util.Objects;

/// Prints the responses of [EtcdGateway] in the formats of [KeyValueView].
public final class KeyResultView {
    /// The JSON output of a single operation.
    public record OperationReport(long revision, @JsonUnwrapped KeyResult result) {
        public static OperationReport of(KvOperation operation, JsonNode response) {
            return new OperationReport(EtcdGateway.revision(response), KeyResult.of(operation, response));
        }
    }

    /// The JSON output of a transaction.
    public record TransactionReport(long revision, boolean succeeded, List<KeyResult> results) {
        public static TransactionReport of(KeyTransaction transaction, JsonNode response) {
            boolean succeeded = response.path("succeeded").asBoolean();
            return new TransactionReport(EtcdGateway.revision(response), succeeded,
                    KeyResult.ofAll(succeeded ? transaction.then() : transaction.otherwise(), response));
        }
    }

    private KeyResultView() {}

    public static void operation(KvOperation operation, OperationReport report, ValueText values, LineOutput out) {
        Long deleted = report.result().deleted();
        if (deleted != null) {
            out.line("deleted " + deleted + (deleted == 1 ? " key" : " keys") + "  revision " + report.revision());
        } else if (operation instanceof PutKey) {
            out.line("revision " + report.revision());
        }
        keys(operation, report.result(), values, out);
    }

    public static void transaction(KeyTransaction transaction, TransactionReport report, ValueText values, LineOutput out) {
        out.line((report.succeeded() ? "all conditions held" : "a condition did not hold") + "  revision " + report.revision());
        List<KvOperation> operations = report.succeeded() ? transaction.then() : transaction.otherwise();
        for (int i = 0; i < operations.size(); i++) {
            KeyResult result = report.results().get(i);
            if (result.deleted() != null) {
                out.line("deleted " + result.deleted());
            } else if (result.kvs() != null && result.kvs().isEmpty()) {
                out.line("(no key found)");
            }
            keys(operations.get(i), result, values, out);
        }
    }

    private static void keys(KvOperation operation, KeyResult result, ValueText values, LineOutput out) {
        List<KeyValue> previous = result.previous();
        if (result.count() != null) {
            out.line(result.count().toString());
        } else if (operation instanceof GetKeys get) {
            Objects.requireNonNull(result.kvs()).forEach(kv -> print(kv, get.detail(), values, out));
        } else if (previous != null && operation instanceof DeleteKeys) {
            previous.forEach(kv -> out.line(Printable.word(kv.key()) + " was " + Printable.word(kv.value())));
        } else if (previous != null) {
            out.line("was " + (previous.isEmpty() ? "(no key)" : Printable.word(previous.getFirst().value())));
        }
    }

    private static void print(KeyValue kv, KeyDetail detail, ValueText values, LineOutput out) {
        if (detail == KeyDetail.VALUES) {
            values.printValue(kv, out);
        } else {
            KeyValueView.line(kv, detail == KeyDetail.KEYS, values, out);
        }
    }
}
