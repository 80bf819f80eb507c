package dev.raftd.ctl.chart;

import dev.raftd.api.FollowStatus;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.InspectClient;

/// Keeps `--follow` away from members that would not start with it, or would ignore it.
public record FollowGuard(Cluster cluster) {
    /// Throws unless the cluster is a copy. No answer is a refusal too, because one failed pod can cost the quorum.
    public void requireCopy() throws HookException {
        try {
            FollowStatus follow = new InspectClient(cluster).status().follow();
            if (follow != null && follow.state().equals(FollowStatus.PROMOTED)) {
                throw new HookException("this release was promoted and accepts writes, so follow.urls cannot make it a copy again",
                        "nothing was changed; clear follow.urls, and install the copy as a new release");
            }
            if (follow == null) {
                throw new HookException("this release is not a copy, so its members would not start with follow.urls",
                        "nothing was changed; clear follow.urls, and install the copy as a new release");
            }
        } catch (RequestException e) {
            throw new HookException("cannot tell whether this release is a copy, which follow.urls requires: " + e.getMessage(),
                    "nothing was changed; install a new copy as a new release; if this one is a copy, repeat the change without hooks "
                            + "or with quorumCheck=false");
        }
    }
}
