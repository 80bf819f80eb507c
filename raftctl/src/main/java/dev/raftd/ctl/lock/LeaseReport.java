package dev.raftd.ctl.lock;

import dev.raftd.api.LeaseResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.LeaseClient;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;

/// Shows when a lease ends, and whether its client still renews it.
///
/// @param silentSeconds time since the last renewal
public record LeaseReport(LeaseResponse lease, long silentSeconds) {
    public static LeaseReport of(Cluster cluster, String id) throws RequestException {
        LeaseResponse lease = new LeaseClient(cluster).get(id);
        return new LeaseReport(lease, Math.max(0, lease.ttlSeconds() - lease.remainingSeconds()));
    }

    /// Clients renew a lease after a third of its TTL, so a client is late when half of the TTL has passed.
    boolean isSilent() {
        return silentSeconds > lease.ttlSeconds() / 2;
    }

    public void print(LineOutput out) {
        out.message(isSilent() ? Style.BAD : Style.GOOD,
                "lease " + lease.id() + " (TTL " + lease.ttlSeconds() + " s) ends in " + lease.remainingSeconds() + " s"
                        + (isSilent() ? ": its client has not renewed it for " + silentSeconds + " s" : " unless its client renews it"));
        out.line(lease.keys().isEmpty() ? "it has no keys" : "when it ends, these keys are deleted:");
        lease.keys().forEach(key -> out.line("  " + Printable.word(key)));
        if (isSilent()) {
            out.message("next      check whether the client is running and can reach the cluster; 'raftctl lease keep-alive " + lease.id()
                    + "' renews the lease on its behalf");
        }
    }
}
