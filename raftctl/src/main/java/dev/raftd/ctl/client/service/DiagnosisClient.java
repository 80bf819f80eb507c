package dev.raftd.ctl.client.service;

import dev.raftd.api.Bytes;
import dev.raftd.api.ChangeAuthors;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.Evidence;
import dev.raftd.api.IncidentsResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.RecoveryAdvice;
import dev.raftd.api.SpaceResponse;
import dev.raftd.ctl.client.ApiRequest;
import dev.raftd.ctl.client.Attempt;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.RequestTarget;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/// Fetches what the members know about problems and their causes: evidence, incidents, usage, metrics and process logs.
public final class DiagnosisClient {
    private final Cluster cluster;

    public DiagnosisClient(Cluster cluster) {
        this.cluster = cluster;
    }

    /// Fetches diagnostic evidence from one endpoint. Returns failures as values because they are evidence, too.
    ///
    /// @param index index of the entry in question, 0 for none
    public Attempt<Evidence> why(Endpoint endpoint, long index, Duration timeLimit) {
        return evidence(endpoint, new RequestTarget(Paths.WHY).parameter("index", index), timeLimit);
    }

    /// Asks one member how to continue without a majority.
    public Attempt<RecoveryAdvice> recovery(Endpoint endpoint, Duration timeLimit) {
        return cluster.attempt(endpoint, ApiRequest.read(Paths.RECOVERY, RecoveryAdvice.class), timeLimit);
    }

    /// Fetches the leader's evidence through another member.
    public Attempt<Evidence> whyOfLeader(Endpoint endpoint, long index, Duration timeLimit) {
        return evidence(endpoint, new RequestTarget(Paths.WHY).parameter("index", index).parameter(Paths.LEADER, true), timeLimit);
    }

    /// Fetches a member's evidence through another member.
    public Attempt<Evidence> whyOfMember(Endpoint endpoint, long id, long index) {
        RequestTarget target = new RequestTarget(Paths.WHY).parameter("index", index);
        return evidence(endpoint, target.parameter(Paths.MEMBER, Bytes.utf8(Long.toUnsignedString(id))), cluster.timeout());
    }

    private Attempt<Evidence> evidence(Endpoint endpoint, RequestTarget target, Duration timeLimit) {
        return cluster.attempt(endpoint, ApiRequest.read(evidenceTarget(target), Evidence.class), timeLimit);
    }

    /// Asks the member to leave out keys and prefixes, if this client hides them.
    private String evidenceTarget(RequestTarget target) {
        return (cluster.hidesKeys() ? target.parameter(Paths.KEYS, false) : target).toString();
    }

    /// Incidents that the connected member has recorded since the given Unix time in milliseconds.
    public IncidentsResponse incidents(long sinceMillis) throws RequestException {
        RequestTarget target = new RequestTarget(Paths.INCIDENTS).parameter("since", sinceMillis);
        return cluster.send(ApiRequest.read(evidenceTarget(target), IncidentsResponse.class));
    }

    /// The heaviest clients and prefixes of all members.
    ///
    /// @param window `minute` or `hour`
    public ClientsResponse clients(String window) throws RequestException {
        return cluster
                .send(ApiRequest.read(new RequestTarget(Paths.CLIENTS).parameter("window", window).toString(), ClientsResponse.class));
    }

    /// @param depth levels of the tree below the prefix
    /// @param limit most children of one node
    public SpaceResponse space(Bytes prefix, int depth, int limit) throws RequestException {
        RequestTarget target = new RequestTarget(Paths.SPACE).parameter("prefix", prefix).parameter("depth", depth).parameter("limit",
                limit);
        return cluster.send(ApiRequest.read(target.toString(), SpaceResponse.class));
    }

    /// The authors of the recent changes of a key, from all members.
    public ChangeAuthors authors(Bytes key) throws RequestException {
        return cluster.send(ApiRequest.read(new RequestTarget(Paths.AUTHORS).parameter("key", key).toString(), ChangeAuthors.class));
    }

    /// The connected member's metrics in the Prometheus text format.
    public String metrics() throws RequestException {
        return new String(cluster.downloadBytes(Paths.METRICS), StandardCharsets.UTF_8);
    }

    /// The last lines that the connected member's process logged.
    public String processLog() throws RequestException {
        return new String(cluster.downloadBytes(Paths.PROCESS_LOG), StandardCharsets.UTF_8);
    }
}
