package dev.raftd.ctl.view;

import dev.raftd.MemberIds;
import dev.raftd.api.Bytes;
import dev.raftd.api.ClientId;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.ClientsResponse.ClientLoad;
import dev.raftd.api.ClientsResponse.HotKey;
import dev.raftd.api.ClientsResponse.PrefixLoad;
import dev.raftd.api.KubernetesKey;
import dev.raftd.api.Load;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Numbers;
import dev.raftd.ctl.output.Paragraph;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.output.TextTable;
import dev.raftd.text.DurationText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The load by client or by key prefix. Each has a row with its rates, and below it the counts that are not zero.
public final class ClientsView {
    private static final String[] RATE_COLUMNS = {"SHARE", "REQ/S", "WRITES/S", "IN/S", "OUT/S", "MEAN"};
    /// What the widest rates leave of 80 columns. A longer name may be truncated, so it is repeated below its row.
    private static final int NAME_COLUMNS = 33;
    /// A compare that fails once or twice is normal, for example when two clients try to create the same key.
    private static final int FAILED_COMPARES_MIN = 3;

    private ClientsView() {}

    public static void clients(ClientsResponse answer, LineOutput out) {
        TextTable table = table("CLIENT");
        for (ClientLoad row : answer.clients()) {
            List<String> notes = new ArrayList<>();
            if (row.prefix() != null) {
                notes.add(mainPrefix(row.prefix()));
            }
            if (row.openWatches() > 0) {
                notes.add(count(row.openWatches(), "open watch", "open watches")
                        + (row.watchedPrefix() == null ? "" : "; " + mainPrefix(row.watchedPrefix())));
            }
            notes.add(counts(row.load(), row.lastError() == null ? "" : " (last: " + row.lastError() + ")"));
            addRow(table, answer, name(row.client()), row.load(), notes);
        }
        print(answer, table, answer.clients().isEmpty(), out);
    }

    public static void prefixes(ClientsResponse answer, LineOutput out) {
        TextTable table = table("PREFIX");
        for (PrefixLoad row : answer.prefixes()) {
            addRow(table, answer, Printable.word(row.prefix()), row.load(),
                    List.of(mainClient(kubernetesTerms(row.prefix()), row.client()), counts(row.load(), "")));
        }
        print(answer, table, answer.prefixes().isEmpty(), out);
    }

    /// For example, `10.0.0.7 (grpc-go/1.72.1)`.
    static String name(ClientId client) {
        return Printable.word(Bytes.utf8(client.name())) + (client.agent().isEmpty() ? "" : " (" + Printable.line(client.agent()) + ")");
    }

    private static TextTable table(String subject) {
        List<String> headings = new ArrayList<>(List.of(subject));
        headings.addAll(List.of(RATE_COLUMNS));
        return new TextTable(headings.toArray(String[]::new)).cut(subject).alignRight(RATE_COLUMNS);
    }

    private static void addRow(TextTable table, ClientsResponse answer, String name, Load load, List<String> notes) {
        int percent = load.percentOf(answer.total());
        table.row(name, percent == 0 && load.weight() > 0 ? "<1%" : percent + "%", rate(answer, load.requests()),
                rate(answer, load.writes()), byteRate(answer, load.writtenBytes()), byteRate(answer, load.readBytes()),
                load.requests() == 0 ? "-" : Numbers.millis(load.micros() / 1000.0 / load.requests()));
        if (name.length() > NAME_COLUMNS) {
            table.note(name);
        }
        notes.stream().filter(note -> !note.isEmpty()).forEach(table::note);
    }

    private static String counts(Load load, String lastError) {
        List<String> counts = new ArrayList<>();
        if (load.errors() > 0) {
            counts.add(count(load.errors(), "error", "errors") + lastError);
        }
        if (load.failedCompares() > 0) {
            counts.add(count(load.failedCompares(), "failed compare", "failed compares"));
        }
        if (load.watches() > 0) {
            counts.add(count(load.watches(), "new watch", "new watches"));
        }
        if (load.leases() > 0) {
            counts.add(count(load.leases(), "new lease", "new leases"));
        }
        return String.join(", ", counts);
    }

    private static void print(ClientsResponse answer, TextTable table, boolean isEmpty, LineOutput out) {
        Load total = answer.total();
        Paragraph.print(Style.PLAIN,
                "last " + DurationText.of(answer.coveredMillis()) + " on " + MemberIds.members(answer.members()) + ": "
                        + rate(answer, total.requests()) + " requests/s, " + count(total.errors(), "error", "errors") + ", "
                        + count(answer.openWatches(), "open watch", "open watches"),
                out);
        // before the table, because 'top' shows only what fits on the screen
        answer.missing().forEach(
                id -> out.line(Style.BAD, MemberIds.member(id) + " did not answer; its requests are missing"));
        if (answer.weightError() > 0) {
            long points = Math.clamp((long) Math.ceil(100.0 * answer.weightError() / Math.max(1, total.weight())), 1, 100);
            Paragraph.print(Style.FAINT, "counts are approximate: a share may be up to "
                    + count(points, "percentage point", "percentage points") + " too low", out);
        }
        if (answer.partial()) {
            Paragraph.print(Style.FAINT, "only prefixes and keys that you may read are named", out);
        }
        if (!isEmpty) {
            out.line("");
            out.withoutNames().table(table);
        }
        hotKeys(answer.hotKeys(), out);
    }

    private static void hotKeys(List<HotKey> all, LineOutput out) {
        List<HotKey> keys = all.stream().filter(key -> key.failedCompares() >= FAILED_COMPARES_MIN).toList();
        if (keys.isEmpty()) {
            return;
        }
        TextTable table = new TextTable("HOT KEY", "FAILED COMPARES", "CLIENTS").cut("HOT KEY");
        for (HotKey key : keys) {
            KubernetesKey terms = KubernetesKey.of(key.key());
            table.row(Printable.word(key.key()), key.failedCompares(), key.clients())
                    .note(mainClient(terms == null ? "" : terms.describe(), key.client()));
        }
        out.line("");
        out.withoutNames().table(table);
    }

    private static String mainClient(String kubernetesTerms, ClientId client) {
        return (kubernetesTerms.isEmpty() ? "" : kubernetesTerms + "; ") + "main client " + name(client);
    }

    private static String mainPrefix(Bytes prefix) {
        String terms = kubernetesTerms(prefix);
        return "main prefix " + Printable.word(prefix) + (terms.isEmpty() ? "" : " (" + terms + ")");
    }

    /// Leaves out the name, because a prefix such as `/registry/clusterroles/system:` contains only its start.
    private static String kubernetesTerms(Bytes prefix) {
        KubernetesKey terms = KubernetesKey.of(prefix);
        return terms == null ? "" : new KubernetesKey(terms.resource(), terms.namespace(), null).describe();
    }

    /// A few requests in an hour must not look like none.
    private static String rate(ClientsResponse answer, long count) {
        double perSecond = answer.perSecond(count);
        if (count == 0 || perSecond >= 9.95) {
            return Numbers.count(perSecond);
        }
        return perSecond < 0.05 ? "<0.1" : String.format(Locale.ROOT, "%.1f", perSecond);
    }

    private static String byteRate(ClientsResponse answer, long bytes) {
        return Numbers.bytes((long) Math.ceil(answer.perSecond(bytes)));
    }

    private static String count(long count, String one, String many) {
        return count + " " + (count == 1 ? one : many);
    }
}
