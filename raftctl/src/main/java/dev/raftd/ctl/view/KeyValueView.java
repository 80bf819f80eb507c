package dev.raftd.ctl.view;

import dev.raftd.api.Bytes;
import dev.raftd.api.CountResponse;
import dev.raftd.api.KeyChange;
import dev.raftd.api.KeyValue;
import dev.raftd.api.RangeResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.ctl.client.service.KvOperation.KeyDetail;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.TextTable;
import java.util.List;

/// Results of reading and writing keys.
public final class KeyValueView {
    static final int VALUE_CHARACTERS_MAX = 60;

    private KeyValueView() {}

    public static void count(CountResponse answer, LineOutput out) {
        out.line(Long.toString(answer.count()));
    }

    /// Prints a line for each key.
    public static void lines(List<KeyValue> kvs, KeyDetail detail, ValueText values, LineOutput out) {
        out.batch(lines -> {
            for (KeyValue kv : kvs) {
                switch (detail) {
                    case KEYS -> values.printKey(kv.key(), lines);
                    case VALUES -> values.printValue(kv, lines);
                    case ALL, COUNT -> values.printKeyAndValue(kv, lines);
                }
            }
        });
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
        out.batch(table::printPage);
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
}
