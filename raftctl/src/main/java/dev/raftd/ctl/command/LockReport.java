package dev.raftd.ctl.command;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.KeyValue;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.LockQueue;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.output.TextTable;
import java.util.ArrayList;
import java.util.List;

/// The clients queued for a lock or an election, starting with the holder.
record LockReport(String name, List<Client> clients) {
    /// @param token the client's fencing token once it holds the lock
    record Client(Bytes key, Bytes value, long token, LeaseReport lease) {}

    static LockReport of(Cluster cluster, String name) throws RequestException {
        List<Client> clients = new ArrayList<>();
        for (KeyValue kv : new LockQueue(cluster, Bytes.utf8(name)).clients()) {
            try {
                clients.add(new Client(kv.key(), kv.value(), kv.createRevision(),
                        LeaseReport.of(cluster, Long.toHexString(kv.lease()))));
            } catch (RequestException e) {
                if (!e.problem().code().equals(ErrorCode.LEASE_NOT_FOUND.toString())) {
                    throw e;
                }
                // the client has left in the meantime
            }
        }
        return new LockReport(name, List.copyOf(clients));
    }

    void print(LineOutput out) {
        if (clients.isEmpty()) {
            out.line(Style.GOOD, Printable.line(name + " is free, and no client is waiting for it"));
            return;
        }
        Client holder = clients.getFirst();
        out.line(Printable.line(name + " is held by client " + Printable.word(holder.key) + "; "
                + (clients.size() == 1
                        ? "no client is waiting"
                        : clients.size() - 1 + (clients.size() == 2 ? " client is waiting" : " clients are waiting"))));
        out.line("");
        TextTable table = new TextTable("CLIENT", "TOKEN", "LEASE ENDS IN", "RENEWED", "VALUE").cut("CLIENT", "VALUE");
        for (Client client : clients) {
            LeaseReport lease = client.lease;
            table.row(lease.isSilent() ? Style.BAD : Style.PLAIN, Printable.word(client.key), client.token,
                    lease.lease().remainingSeconds() + " of " + lease.lease().ttlSeconds() + " s",
                    lease.silentSeconds() + " s ago", client.value.isEmpty() ? "-" : Printable.word(client.value));
        }
        out.table(table);
        out.line("");
        out.message(Printable.line("next      " + nextStep(holder)));
    }

    private static String nextStep(Client holder) {
        LeaseReport lease = holder.lease;
        return lease.isSilent()
                ? "wait: the holder has stopped renewing its lease; the next client gets the lock in " + lease.lease().remainingSeconds()
                        + " s"
                : "wait for the holder, or stop it; 'raftctl lease revoke " + lease.lease().id()
                        + "' releases the lock, but does not stop the holder";
    }
}
