package dev.raftd.ctl.client;

import dev.raftd.api.FollowStatus.VerifyRequested;
import dev.raftd.api.Paths;
import dev.raftd.api.RevisionResponse;
import dev.raftd.ctl.client.ApiRequest.Safety;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Verifies and promotes a cluster that was started with `--follow`.
public final class FollowClient {
    /// How long a member tries to reach the source before a promotion.
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    private final Cluster cluster;

    public FollowClient(Cluster cluster) {
        this.cluster = cluster.with(cluster.endpoints(), cluster.timeout().plus(PROBE_TIMEOUT));
    }

    /// Returns the number of the request, which the status repeats with the result. A repetition changes no data.
    public long requestVerification() throws RequestException {
        return cluster.send(new ApiRequest<>("POST", Paths.FOLLOW_VERIFY, null, VerifyRequested.class, Safety.READ, null)).request();
    }

    /// Fails as [#promote] would, and otherwise returns the copy's revision.
    public long checkPromotion(@Nullable Long bumpRevision, boolean force) throws RequestException {
        String target = promotion(bumpRevision, force).parameter(Paths.DRY_RUN, true).toString();
        return cluster.send(new ApiRequest<>("POST", target, null, RevisionResponse.class, Safety.READ, null)).revision();
    }

    /// Returns the new revision.
    ///
    /// @param bumpRevision null for the member's default
    public long promote(@Nullable Long bumpRevision, boolean force) throws RequestException {
        return cluster.send(cluster.unrepeatableWrite("POST", promotion(bumpRevision, force).toString(), null, RevisionResponse.class))
                .revision();
    }

    private static RequestTarget promotion(@Nullable Long bumpRevision, boolean force) {
        RequestTarget target = force
                ? new RequestTarget(Paths.FOLLOW_PROMOTE).parameter(Paths.FORCE, true)
                : new RequestTarget(Paths.FOLLOW_PROMOTE);
        return bumpRevision == null ? target : target.parameter(Paths.BUMP_REVISION, bumpRevision);
    }
}
