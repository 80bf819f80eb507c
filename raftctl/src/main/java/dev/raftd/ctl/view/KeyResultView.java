package dev.raftd.ctl.view;

import dev.raftd.api.KeyValue;
import dev.raftd.api.TxnResponse;
import dev.raftd.api.TxnResponse.OperationOutput;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KvOperation;
import dev.raftd.ctl.client.service.KvOperation.GetKeys;
import dev.raftd.ctl.client.service.KvOperation.KeyDetail;
import dev.raftd.ctl.client.service.KvOperation.PutKey;
import dev.raftd.ctl.client.service.TxnAnswer;
import dev.raftd.ctl.output.Format;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.PagedJson;
import dev.raftd.ctl.output.Printable;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Prints the answer to a transaction while it arrives, in any output format.
public final class KeyResultView {
    private final TxnAnswer answer;
    private final Format format;
    private final ValueText values;
    private final LineOutput out;

    /// @param answer must have details for [Format#ETCDCTL_JSON]
    public KeyResultView(TxnAnswer answer, Format format, ValueText values, LineOutput out) {
        this.answer = answer;
        this.format = format;
        this.values = values;
        this.out = out;
    }

    /// Prints the only result as that of a `get`, `put` or `del`.
    public void operation(KvOperation operation, OperationOutput result) throws RequestException {
        switch (format) {
            case TABLE -> {
                Long deleted = result.deleted();
                if (deleted != null) {
                    out.line("deleted " + deleted + (deleted == 1 ? " key" : " keys") + "  revision " + answer.revision());
                } else if (operation instanceof PutKey) {
                    out.line("revision " + answer.revision());
                }
                printKeys(operation, result, answer.nextKeys());
            }
            case JSON -> printJson(new OperationOutput(answer.revision(), result.count(), result.more(), result.deleted(), null,
                    result.kvs(), result.previous()), field -> new PagedJson(out, field));
            case ETCDCTL_JSON -> {
                List<KeyValue> first = answer.nextKeys();
                printEtcdctlJson(EtcdctlJson.result(EtcdctlJson.header(answer), result, first), result, first,
                        field -> new PagedJson(out, field));
            }
        }
    }

    /// @param operations those that ran; empty if they are not known
    public void transaction(List<KvOperation> operations) throws RequestException {
        if (format != Format.TABLE) {
            printJsonResults();
            return;
        }
        out.line((answer.succeeded() ? "all conditions held" : "a condition did not hold") + "  revision " + answer.revision());
        int position = 0;
        for (OperationOutput result = answer.nextResult(); result != null; result = answer.nextResult(), position++) {
            List<KeyValue> first = answer.nextKeys();
            if (result.deleted() != null) {
                out.line("deleted " + result.deleted());
            } else if (result.txn() != null) {
                out.line(result.txn().succeeded() ? "the inner conditions held" : "an inner condition did not hold");
            } else if (result.kvs() != null && first.isEmpty()) {
                out.line("(no key found)");
            }
            printKeys(position < operations.size() ? operations.get(position) : null, result, first);
        }
    }

    private void printKeys(@Nullable KvOperation operation, OperationOutput result, List<KeyValue> first) throws RequestException {
        if (result.count() != null) {
            out.line(result.count().toString());
        } else if (result.previous() != null && result.deleted() == null) {
            out.line("was " + (first.isEmpty() ? "(no key)" : Printable.word(first.getFirst().value())));
        }
        for (List<KeyValue> page = first; !page.isEmpty(); page = answer.nextKeys()) {
            List<KeyValue> kvs = page;
            if (result.kvs() != null) {
                KeyValueView.lines(kvs, operation instanceof GetKeys get ? get.detail() : KeyDetail.ALL, values, out);
            } else if (result.deleted() != null) {
                out.batch(lines -> kvs.forEach(kv -> lines.line(Printable.word(kv.key()) + " was " + Printable.word(kv.value()))));
            }
        }
    }

    private void printJsonResults() throws RequestException {
        boolean isEtcdctl = format == Format.ETCDCTL_JSON;
        OperationOutput result = answer.nextResult();
        Object envelope = isEtcdctl
                ? EtcdctlJson.transaction(answer, result != null)
                : new TxnResponse(answer.revision(), answer.succeeded(), List.of());
        try (PagedJson json = new PagedJson(out, isEtcdctl ? "responses" : "results")) {
            json.add(envelope, List.of());
            for (; result != null; result = answer.nextResult()) {
                if (isEtcdctl) {
                    List<KeyValue> first = answer.nextKeys();
                    printEtcdctlJson(EtcdctlJson.step(result, first), result, first, json::item);
                } else {
                    printJson(result, json::item);
                }
            }
            json.end(envelope);
        }
    }

    /// @param open starts the record, given the name of its list
    private void printJson(OperationOutput result, Function<String, PagedJson> open) throws RequestException {
        List<KeyValue> first = answer.nextKeys();
        printPages(open.apply(result.kvs() != null ? "kvs" : "previous"), result, first, page -> page);
    }

    private void printEtcdctlJson(Object envelope, OperationOutput result, List<KeyValue> first, Function<String, PagedJson> open)
            throws RequestException {
        // the previous key of a put is part of the envelope
        boolean isPut = result.count() == null && result.deleted() == null;
        printPages(open.apply(result.count() != null ? "kvs" : "prev_kvs"), envelope, first,
                page -> isPut ? List.of() : EtcdctlJson.keys(page));
    }

    private void printPages(PagedJson json, Object envelope, List<KeyValue> first, Function<List<KeyValue>, List<?>> items)
            throws RequestException {
        try (json) {
            json.add(envelope, List.of());
            for (List<KeyValue> page = first; !page.isEmpty(); page = answer.nextKeys()) {
                json.add(envelope, items.apply(page));
            }
            json.end(envelope);
        }
    }
}
