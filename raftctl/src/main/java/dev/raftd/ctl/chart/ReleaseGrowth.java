package dev.raftd.ctl.chart;

import dev.raftd.api.Member;
import dev.raftd.api.MemberAddRequest;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.MemberClient;
import dev.raftd.ctl.client.service.MembershipChange;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.Consumer;

/// Adds the members of a release in clear text before their pods start. With users, they cannot join by themselves.
public record ReleaseGrowth(Cluster cluster, Consumer<String> log) {
    /// Larger ids are those of self-repair.
    private static final long ID_BOUND = 1L << 62;

    /// Adds a member for each URL that has none. It has no vote until its pod has caught up.
    public void admit(List<String> peerUrls) throws HookException {
        List<String> known;
        try {
            known = new MemberClient(cluster).list().members().stream().map(Member::peerUrl).toList();
        } catch (RequestException e) {
            if (needsLogin(e)) {
                throw refusal(e);
            }
            // more pods may be what a cluster without a quorum needs
            log.accept("cannot list the members, so none was added: " + e.getMessage());
            return;
        }
        for (String url : peerUrls.stream().filter(each -> !known.contains(each)).toList()) {
            try {
                // the id of a removed member cannot be used again
                MemberAddRequest member = new MemberAddRequest(new SecureRandom().nextLong(1, ID_BOUND), url, false);
                // forced, because a pod's name cannot be resolved before the pod exists; a learner does not affect the quorum
                new MemberClient(cluster).change(MembershipChange.add(member), true);
                log.accept("added a member at " + url);
            } catch (RequestException e) {
                throw refusal(e);
            }
        }
    }

    private static boolean needsLogin(RequestException e) {
        return e.problem().status() == 401 || e.problem().status() == 403;
    }

    private static HookException refusal(RequestException e) {
        return new HookException("cannot add the new members: " + e.getMessage(),
                needsLogin(e)
                        ? "set auth.rootPasswordSecret to a secret with root's password in the key 'password', and repeat the command"
                        : "repair what 'raftctl why' reports, and repeat the command");
    }
}
