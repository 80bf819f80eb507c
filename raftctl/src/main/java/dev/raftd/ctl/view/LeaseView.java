package dev.raftd.ctl.view;

import dev.raftd.api.LeaseResponse;
import dev.raftd.api.LeasesResponse;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.TextTable;
import java.util.stream.Collectors;

/// Results of the lease commands.
public final class LeaseView {
    private LeaseView() {}

    public static void all(LeasesResponse answer, LineOutput out) {
        TextTable table = new TextTable("ID", "TTL");
        answer.leases().forEach(lease -> table.row(lease.id(), lease.ttlSeconds() + " s"));
        out.table(table);
    }

    public static void granted(LeaseResponse lease, LineOutput out) {
        out.line("lease " + lease.id() + " granted for " + lease.ttlSeconds() + " s");
    }

    public static void renewed(LeaseResponse lease, LineOutput out) {
        out.line("lease " + lease.id() + " renewed for " + lease.ttlSeconds() + " s");
    }

    public static void one(LeaseResponse lease, LineOutput out) {
        out.line("lease " + lease.id() + "  granted for " + lease.ttlSeconds() + " s  remaining " + lease.remainingSeconds() + " s  keys "
                + (lease.keys().isEmpty() ? "-" : lease.keys().stream().map(Printable::word).collect(Collectors.joining(" "))));
    }
}
