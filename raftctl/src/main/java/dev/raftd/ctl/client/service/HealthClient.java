package dev.raftd.ctl.client.service;

import dev.raftd.api.DrainResponse;
import dev.raftd.api.Paths;
import dev.raftd.ctl.client.ApiRequest;
import dev.raftd.ctl.client.Attempt;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.HealthBody;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.RequestTarget;
import java.util.List;
import java.util.Optional;

/// Checks whether members serve requests, and drains them.
public final class HealthClient {
    private final Cluster cluster;

    public HealthClient(Cluster cluster) {
        this.cluster = cluster;
    }

    /// Succeeds if the member can serve a linearizable read. Needs no permission.
    public void checkHealth() throws RequestException {
        cluster.send(ApiRequest.read(Paths.HEALTH, Void.class));
    }

    /// Why a member fails `/health`; empty if it passes.
    public Optional<String> healthFault(Endpoint member) {
        Attempt<HealthBody> attempt = cluster.attempt(member, ApiRequest.read(Paths.HEALTH, HealthBody.class));
        if (attempt instanceof Attempt.Answered<HealthBody>(HealthBody body)) {
            return body.health().equals("true") ? Optional.empty() : Optional.of(body.reason());
        }
        return Optional.of("no valid answer in time");
    }

    /// Lets one member send its clients elsewhere for a while.
    public void drain(Endpoint member) throws RequestException {
        cluster.with(List.of(member), cluster.timeout())
                .send(ApiRequest.idempotent("POST", Paths.DRAIN, new byte[0], Void.class));
    }

    /// Drains one member until it restarts or the drain is cancelled. The drain of release 0.6.0 expires anyway.
    public DrainResponse drainUntilRestart(Endpoint member) throws RequestException {
        String target = new RequestTarget(Paths.DRAIN).parameter(Paths.LASTING, true).toString();
        return cluster.with(List.of(member), cluster.timeout())
                .send(ApiRequest.idempotent("POST", target, new byte[0], DrainResponse.class));
    }

    public void cancelDrain(Endpoint member) throws RequestException {
        cluster.with(List.of(member), cluster.timeout()).send(ApiRequest.idempotent("DELETE", Paths.DRAIN, null, Void.class));
    }

    /// Succeeds if the member is a voter with a quorum. Needs no permission.
    public Attempt<Void> checkServing(Endpoint member) {
        return cluster.attempt(member, ApiRequest.read("/readyz?exclude=draining", Void.class));
    }

    /// Whether the member answers that it sends its clients elsewhere.
    public boolean isDraining(Endpoint member) {
        return drainOf(member).filter(DrainResponse::draining).isPresent();
    }

    /// Empty if the member does not answer.
    public Optional<DrainResponse> drainOf(Endpoint member) {
        Attempt<DrainResponse> attempt = cluster.attempt(member, ApiRequest.read(Paths.DRAIN, DrainResponse.class));
        return attempt instanceof Attempt.Answered<DrainResponse>(DrainResponse answer) ? Optional.of(answer) : Optional.empty();
    }
}
