package dev.raftd.ctl.lock;

import dev.raftd.api.Bytes;
import dev.raftd.api.ChangeAuthors.ChangeAuthor;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.KeyValue;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.DiagnosisClient;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.output.TextTable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The clients queued for a lock or an election, starting with the holder.
public record LockReport(String name, List<Client> clients) {
    /// @param token  the client's fencing token once it holds the lock
    /// @param lease  null for a key without one, which never expires
    /// @param owner  null unless the client is `raftctl lock`
    /// @param author for another holder, who has created its key; null if no member remembers that
    record Client(Bytes key, Bytes value, long token, @Nullable LeaseReport lease, @Nullable LockOwner owner,
            @Nullable ChangeAuthor author) {}

    public static LockReport of(Cluster cluster, String name) throws RequestException {
        List<Client> clients = new ArrayList<>();
        for (KeyValue kv : new LockQueue(cluster, Bytes.utf8(name)).clients()) {
            try {
                LeaseReport lease = kv.lease() == 0 ? null : LeaseReport.of(cluster, Long.toHexString(kv.lease()));
                LockOwner owner = LockOwner.of(kv.value());
                clients.add(new Client(kv.key(), kv.value(), kv.createRevision(), lease, owner,
                        owner == null && clients.isEmpty() ? creator(cluster, kv) : null));
            } catch (RequestException e) {
                if (!e.problem().code().equals(ErrorCode.LEASE_NOT_FOUND.toString())) {
                    throw e;
                }
                // the client has left in the meantime
            }
        }
        return new LockReport(name, List.copyOf(clients));
    }

    private static @Nullable ChangeAuthor creator(Cluster cluster, KeyValue kv) {
        try {
            return new DiagnosisClient(cluster).authors(kv.key()).changes().stream()
                    .filter(change -> change.revision() == kv.createRevision()).findFirst()
                    .orElse(null);
        } catch (RequestException e) {
            return null; // the report calls the host and the user unknown
        }
    }

    /// The client that a key stands for.
    static String describe(KeyValue kv) {
        return describe(kv.key(), kv.lease() != 0, LockOwner.of(kv.value()));
    }

    private static String describe(Bytes key, boolean hasLease, @Nullable LockOwner owner) {
        if (!hasLease) {
            return "the key " + Printable.word(key) + ", which has no lease";
        }
        return owner == null ? "client " + Printable.word(key) : owner.describe();
    }

    public void print(LineOutput out) {
        if (clients.isEmpty()) {
            out.line(Style.GOOD, Printable.line(name + " is free, and no client is waiting for it"));
            return;
        }
        Client holder = clients.getFirst();
        out.line(Printable.line(name + " is held by " + describe(holder.key, holder.lease != null, holder.owner) + "; "
                + (clients.size() == 1
                        ? "no client is waiting"
                        : clients.size() - 1 + (clients.size() == 2 ? " client is waiting" : " clients are waiting"))));
        ChangeAuthor author = holder.author;
        if (author != null) {
            String agent = author.client().agent();
            out.line(Printable.line("its key was created " + LockOwner.age(author.atMillis()) + " ago by " + author.client().name()
                    + (agent.isEmpty() ? "" : " (" + agent + ")")));
        } else if (holder.owner == null) {
            out.line("its host, user and age are unknown");
        }
        out.line("");
        TextTable table = new TextTable("CLIENT", "TOKEN", "LEASE ENDS IN", "RENEWED", "VALUE").cut("CLIENT", "VALUE");
        for (Client client : clients) {
            LeaseReport lease = client.lease;
            String value = client.owner != null ? client.owner.describe() : client.value.isEmpty() ? "-" : Printable.word(client.value);
            if (lease == null) {
                table.row(Style.BAD, Printable.word(client.key), client.token, "no lease", "-", value);
            } else {
                table.row(lease.isSilent() ? Style.BAD : Style.PLAIN, Printable.word(client.key), client.token,
                        lease.lease().remainingSeconds() + " of " + lease.lease().ttlSeconds() + " s", lease.silentSeconds() + " s ago",
                        value);
            }
        }
        out.table(table);
        out.line("");
        out.message(Printable.line("next      " + nextStep(holder)));
    }

    private String nextStep(Client holder) {
        LeaseReport lease = holder.lease;
        if (lease == null) {
            return "every key under " + name + "/ counts as a client, and this one never expires; give the lock a name of its own, "
                    + "or delete the key if no program needs it";
        }
        return lease.isSilent()
                ? "wait: the holder has stopped renewing its lease; the next client gets the lock in " + lease.lease().remainingSeconds()
                        + " s"
                : "wait for the holder, or stop it; 'raftctl lease revoke " + lease.lease().id()
                        + "' releases the lock, but does not wait for the holder to stop";
    }
}
