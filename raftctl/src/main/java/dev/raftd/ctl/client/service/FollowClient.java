package dev.raftd.ctl.client.service;

import dev.raftd.api.FollowStatus.SwitchRequested;
import dev.raftd.api.FollowStatus.VerifyRequested;
import dev.raftd.api.Paths;
import dev.raftd.api.RevisionResponse;
import dev.raftd.ctl.client.ApiRequest;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.RequestTarget;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Verifies, switches and promotes a cluster that was started with `--follow`.
public final class FollowClient {
    /// How long a member tries to reach the source before a promotion, or before it finishes a switch.
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    private final Cluster cluster;

    public FollowClient(Cluster cluster) {
        this.cluster = cluster.with(cluster.endpoints(), cluster.timeout().plus(PROBE_TIMEOUT));
    }

    /// Returns the number of the request, which the status repeats with the result. A repetition changes no data.
    public long requestVerification() throws RequestException {
        return cluster.send(ApiRequest.idempotent("POST", Paths.FOLLOW_VERIFY, null, VerifyRequested.class)).request();
    }

    /// Returns the copy's revision.
    public long forward(boolean isOn) throws RequestException {
        return change(new RequestTarget(Paths.FOLLOW_FORWARD).flag(Paths.OFF, !isOn), RevisionResponse.class).revision();
    }

    /// Returns the number of the request, which the status repeats with the result.
    public long requestSwitch(boolean isDryRun, boolean skipsClients, Duration maxPause) throws RequestException {
        RequestTarget target = new RequestTarget(Paths.FOLLOW_SWITCH).flag(Paths.DRY_RUN, isDryRun)
                .flag(Paths.SKIP_CLIENT_CHECK, skipsClients).parameter(Paths.PAUSE_MILLIS, maxPause.toMillis());
        return change(target, SwitchRequested.class).request();
    }

    /// Fails as [#finish] would.
    public void checkFinish(boolean force) throws RequestException {
        check(finishing(force));
    }

    /// Returns the current revision.
    public long finish(boolean force) throws RequestException {
        return change(finishing(force), RevisionResponse.class).revision();
    }

    /// Fails as [#promote] would, and otherwise returns the copy's revision.
    public long checkPromotion(@Nullable Long bumpRevision, boolean force) throws RequestException {
        return check(promotion(bumpRevision, force));
    }

    /// Returns the new revision.
    ///
    /// @param bumpRevision null for the member's default
    public long promote(@Nullable Long bumpRevision, boolean force) throws RequestException {
        return change(promotion(bumpRevision, force), RevisionResponse.class).revision();
    }

    private long check(RequestTarget target) throws RequestException {
        String dryRun = target.flag(Paths.DRY_RUN, true).toString();
        return cluster.send(ApiRequest.idempotent("POST", dryRun, null, RevisionResponse.class)).revision();
    }

    private <T> T change(RequestTarget target, Class<T> answer) throws RequestException {
        return cluster.send(cluster.unrepeatableWrite("POST", target.toString(), null, answer));
    }

    private static RequestTarget finishing(boolean force) {
        return new RequestTarget(Paths.FOLLOW_FINISH).flag(Paths.FORCE, force);
    }

    private static RequestTarget promotion(@Nullable Long bumpRevision, boolean force) {
        RequestTarget target = new RequestTarget(Paths.FOLLOW_PROMOTE).flag(Paths.FORCE, force);
        return bumpRevision == null ? target : target.parameter(Paths.BUMP_REVISION, bumpRevision);
    }
}
