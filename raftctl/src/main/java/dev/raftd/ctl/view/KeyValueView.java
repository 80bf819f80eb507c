package dev.raftd.ctl.view;

import dev.raftd.api.Bytes;
import dev.raftd.api.CountResponse;
import dev.raftd.api.DeleteResponse;
import dev.raftd.api.KeyChange;
import dev.raftd.api.KeyValue;
import dev.raftd.api.RangeResponse;
import dev.raftd.api.TxnResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.TextTable;

/// Results of reading and writing keys.
public final class KeyValueView {
    static final int VALUE_CHARACTERS_MAX = 60;

    private KeyValueView() {}

    public static void count(CountResponse answer, LineOutput out) {
        out.line(Long.toString(answer.count()));
    }

    public static void line(KeyValue kv, boolean keysOnly, ValueText values, LineOutput out) {
        if (keysOnly) {
            values.printKey(kv.key(), out);
        } else {
            out.line(Printable.word(kv.key()) + " " + values.word(kv.key(), kv.value()));
        }
    }

    public static TextTable rangeTable() {
        return new TextTable("KEY", "VALUE", "CREATED", "MODIFIED", "VERSION").cut("KEY", "VALUE");
    }

    /// Prints the next page of a [#rangeTable].
    public static void range(RangeResponse answer, TextTable table, ValueText values, LineOutput out) {
        for (KeyValue kv : answer.kvs()) {
            table.row(Printable.word(kv.key()), Printable.cut(values.word(kv.key(), kv.value()), VALUE_CHARACTERS_MAX),
                    kv.createRevision(), kv.modRevision(), kv.version());
        }
        table.printPage(out);
    }

    public static void written(WriteResponse answer, LineOutput out) {
        out.line("revision " + answer.revision() + "  index " + answer.index() + "  term " + answer.term());
    }

    public static void deleted(WriteResponse answer, LineOutput out) {
        out.line("deleted  revision " + answer.revision() + "  index " + answer.index() + "  term " + answer.term());
    }

    /// Prints a key change on one line.
    public static void change(KeyChange change, ValueText values, LineOutput out) {
        Bytes value = change.value();
        Bytes previous = change.previous();
        Bytes key = change.key();
        out.line((value == null ? "del " : "put ") + Printable.word(key) + (value == null ? "" : " " + values.word(key, value))
                + "  revision " + change.revision() + (previous == null ? "" : "  was " + values.word(key, previous)));
    }

    public static void deletedKeys(DeleteResponse answer, LineOutput out) {
        out.line("deleted " + answer.deleted() + (answer.deleted() == 1 ? " key" : " keys") + "  revision " + answer.revision());
    }

    public static void transaction(TxnResponse answer, LineOutput out) {
        out.line((answer.succeeded() ? "all conditions held" : "a condition did not hold") + "  revision " + answer.revision());
        for (TxnResponse.OperationOutput result : answer.results()) {
            if (result.kvs() != null && result.kvs().isEmpty()) {
                out.line("(no key found)");
            } else if (result.kvs() != null) {
                result.kvs().forEach(kv -> out.line(Printable.word(kv.key()) + " " + Printable.word(kv.value())));
            } else if (result.deleted() != null) {
                out.line("deleted " + result.deleted());
            } else if (result.txn() != null) {
                out.line(result.txn().succeeded() ? "the inner conditions held" : "an inner condition did not hold");
            }
        }
    }
}
