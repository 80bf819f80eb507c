package dev.raftd.ctl.view;

import dev.raftd.api.ByteSizes;
import dev.raftd.api.Bytes;
import dev.raftd.api.Limit;
import dev.raftd.api.LimitsResponse;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Numbers;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.TextTable;
import org.jspecify.annotations.Nullable;

/// The limits on clients and prefixes as a table.
public final class LimitView {
    private static final String NONE = "-";

    private LimitView() {}

    public static void all(LimitsResponse answer, LineOutput out) {
        if (answer.limits().isEmpty()) {
            out.line("no limits are set");
            return;
        }
        TextTable table = new TextTable("CLIENT", "AGENT", "PREFIX", "RATE", "WATCHES", "BYTES", "USED");
        for (Limit limit : answer.limits()) {
            table.row(word(limit.client()), word(limit.agent()), limit.prefix() == null ? NONE : Printable.word(limit.prefix()),
                    limit.rate() == null ? NONE : limit.rate() + "/s", limit.watches() == null ? NONE : limit.watches().toString(),
                    limit.bytes() == null ? NONE : ByteSizes.exact(limit.bytes()) + (limit.prefix() == null ? "/h" : ""),
                    limit.usedBytes() == null ? NONE : Numbers.bytes(limit.usedBytes()));
        }
        out.table(table);
    }

    private static String word(@Nullable String text) {
        return text == null ? NONE : Printable.word(Bytes.utf8(text));
    }
}
