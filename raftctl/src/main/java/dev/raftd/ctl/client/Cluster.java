package dev.raftd.ctl.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.api.ArchiveFrame;
import dev.raftd.api.Bytes;
import dev.raftd.api.ChangeAuthors;
import dev.raftd.api.ChangePreview;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.CompactRequest;
import dev.raftd.api.CountResponse;
import dev.raftd.api.DeleteResponse;
import dev.raftd.api.DrainResponse;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence;
import dev.raftd.api.GetResponse;
import dev.raftd.api.HistoryResponse;
import dev.raftd.api.IncidentsResponse;
import dev.raftd.api.Journey;
import dev.raftd.api.KeyValue;
import dev.raftd.api.LeaseRequest;
import dev.raftd.api.LeaseResponse;
import dev.raftd.api.LeasesResponse;
import dev.raftd.api.LogResponse;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.OverwrittenResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.Problem;
import dev.raftd.api.ProposeResponse;
import dev.raftd.api.PutRequest;
import dev.raftd.api.RangeResponse;
import dev.raftd.api.ReadyResponse;
import dev.raftd.api.ReadyResponse.ReadyTrace;
import dev.raftd.api.RecoveryAdvice;
import dev.raftd.api.RevisionResponse;
import dev.raftd.api.SessionResponse;
import dev.raftd.api.SpaceResponse;
import dev.raftd.api.StatusResponse;
import dev.raftd.api.TransferRequest;
import dev.raftd.api.TransferResponse;
import dev.raftd.api.TxnRequest;
import dev.raftd.api.TxnResponse;
import dev.raftd.api.WatchFrame;
import dev.raftd.api.WriteResponse;
import dev.raftd.ctl.client.ApiRequest.Safety;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Client for a cluster, with one method for each request. [Failover] chooses the endpoint.
public final class Cluster {
    private static final long SNAPSHOT_BYTES_PER_TIMEOUT = 512 << 20;

    private final MemberConnections transport;
    private final Failover failover;
    private final Duration timeout;
    /// Whether evidence and incidents must not name keys or prefixes.
    private final boolean hidesKeys;
    private final WriteSession session;

    private static final class WriteSession {
        final AtomicLong sequence = new AtomicLong();
        /// 0 before the first write.
        volatile long id;
    }

    public Cluster(MemberConnections transport, List<Endpoint> endpoints, Duration timeout) {
        this(transport, new Failover(transport, endpoints), timeout, false, new WriteSession());
    }

    private Cluster(MemberConnections transport, Failover failover, Duration timeout, boolean hidesKeys, WriteSession session) {
        this.session = session;
        this.transport = transport;
        this.failover = failover;
        this.timeout = timeout;
        this.hidesKeys = hidesKeys;
    }

    /// A client that shares the connections but uses other endpoints or another timeout.
    public Cluster with(List<Endpoint> others, Duration otherTimeout) {
        return new Cluster(transport, new Failover(transport, others), otherTimeout, hidesKeys, new WriteSession());
    }

    /// The same client with another timeout.
    Cluster within(Duration otherTimeout) {
        return new Cluster(transport, failover, otherTimeout, hidesKeys, session);
    }

    /// A client that tries this endpoint before the others.
    public Cluster startingAt(Endpoint first) {
        List<Endpoint> all = Stream.concat(Stream.of(first), endpoints().stream()).distinct().toList();
        return new Cluster(transport, new Failover(transport, all), timeout, hidesKeys, session);
    }

    /// A client that asks the members to leave keys and prefixes out of their evidence and incidents.
    public Cluster hidingKeys() {
        return new Cluster(transport, failover, timeout, true, session);
    }

    /// A client for reads that tries all endpoints within the window, but accepts an answer until the timeout. The endpoint that answers
    /// also gets this client's next request.
    public Cluster hedgingWithin(Duration window) {
        return new Cluster(transport, failover.hedgingWithin(window), timeout, hidesKeys, session);
    }

    /// The clock for deadlines that are shorter than the timeout.
    public NetworkClock clock() {
        return transport.clock();
    }

    public ClientSecurity security() {
        return transport.security();
    }

    public Duration timeout() {
        return timeout;
    }

    public List<Endpoint> endpoints() {
        return failover.endpoints();
    }

    /// The endpoint that gets the next request.
    public Endpoint connected() {
        return failover.connected();
    }

    public GetResponse get(Bytes key, boolean serializable) throws RequestException {
        return send(ApiRequest.read(getTarget(key, serializable), GetResponse.class));
    }

    /// Reads the value as of a revision.
    public GetResponse get(Bytes key, long revision) throws RequestException {
        return get(key, revision, false);
    }

    public GetResponse get(Bytes key, long revision, boolean serializable) throws RequestException {
        RequestTarget target = new RequestTarget(Paths.KV).segment(key).parameter("revision", revision);
        return send(ApiRequest.read((serializable ? target.parameter("serializable", true) : target).toString(), GetResponse.class));
    }

    /// @param lease lease to attach the key to, null for none
    public WriteResponse put(Bytes key, Bytes value, @Nullable Long ifRevision, @Nullable String lease) throws RequestException {
        RequestTarget target = writeTarget(key, ifRevision);
        return writeInSession("PUT", (lease == null ? target : target.parameter("lease", Bytes.utf8(lease))).toString(),
                transport.json(new PutRequest(value)), WriteResponse.class);
    }

    /// Sent once and without a session, because opening a session needs a commit.
    public ProposeResponse propose(Bytes key, Bytes value) throws RequestException {
        String target = new RequestTarget(Paths.PROPOSE).segment(key).toString();
        try {
            return send(unrepeatableWrite("PUT", target, new PutRequest(value), ProposeResponse.class));
        } catch (RequestException e) {
            throw e.problem().mayBeApplied() ? e.reworded(e.problem().detail(), "look for the entry with 'raftctl log --all'") : e;
        }
    }

    public WriteResponse delete(Bytes key, @Nullable Long ifRevision) throws RequestException {
        return writeInSession("DELETE", writeTarget(key, ifRevision).toString(), null, WriteResponse.class);
    }

    /// Sends a write within a session. Opens a session before the first write, and a new one if the session has expired.
    private <T> T writeInSession(String method, String target, byte @Nullable [] body, Class<T> answer) throws RequestException {
        boolean isNewSession = session.id == 0;
        if (isNewSession) {
            session.id = send(new ApiRequest<>("POST", Paths.SESSIONS, null, SessionResponse.class, Safety.READ, null)).session();
            session.sequence.set(0);
        }
        try {
            IdempotencyHeader id = IdempotencyHeader.inSession(session.id, session.sequence.incrementAndGet());
            return send(new ApiRequest<>(method, target, body, answer, Safety.REPEATABLE_WRITE, id));
        } catch (RequestException e) {
            if (isNewSession || !isSessionExpired(e.problem()) || e.kind() != RequestException.RequestFailure.REFUSED) {
                throw e;
            }
            session.id = 0;
            return writeInSession(method, target, body, answer);
        }
    }

    private static boolean isSessionExpired(Problem problem) {
        return problem.code().equals(ErrorCode.SESSION_EXPIRED.toString());
    }

    /// Lists up to `limit` keys, all as of one revision.
    public RangeResponse range(Bytes prefix, long limit, boolean serializable) throws RequestException {
        return range(new KeySelection(prefix, 0, serializable, false), limit);
    }

    public RangeResponse range(KeySelection keys, long limit) throws RequestException {
        List<KeyValue> kvs = new ArrayList<>();
        RangeResponse last = pages(keys, limit, page -> kvs.addAll(page.kvs()));
        return new RangeResponse(last.index(), last.revision(), List.copyOf(kvs), last.next());
    }

    /// Visits up to `limit` keys page by page, all as of one revision.
    ///
    /// @return the last page
    public RangeResponse pages(KeySelection keys, long limit, Consumer<RangeResponse> visitor) throws RequestException {
        return pages(keys, limit, visitor, () -> false);
    }

    /// @param isCancelled asked before each further page
    public RangeResponse pages(KeySelection keys, long limit, Consumer<RangeResponse> visitor, BooleanSupplier isCancelled)
            throws RequestException {
        RangeResponse page = page(keys, limit, null);
        visitor.accept(page);
        KeySelection rest = keys.at(page.revision());
        long remaining = limit - page.kvs().size();
        for (String next = page.next(); next != null && remaining > 0 && !isCancelled.getAsBoolean(); next = page.next()) {
            page = page(rest, remaining, next);
            remaining -= page.kvs().size();
            visitor.accept(page);
        }
        return page;
    }

    /// A page of keys.
    ///
    /// @param token the previous page's `next` field, null for the first page
    public RangeResponse page(KeySelection keys, @Nullable String token) throws RequestException {
        return page(keys, RangeResponse.KEYS_MAX, token);
    }

    private RangeResponse page(KeySelection keys, long limit, @Nullable String token) throws RequestException {
        RequestTarget target = keys.target("limit", Math.min(limit, RangeResponse.KEYS_MAX));
        return send(ApiRequest.read((token == null ? target : target.parameter("page", token)).toString(), RangeResponse.class));
    }

    public CountResponse count(KeySelection keys) throws RequestException {
        return send(ApiRequest.read(keys.target("count", true).toString(), CountResponse.class));
    }

    public StatusResponse status() throws RequestException {
        return send(ApiRequest.read(Paths.STATUS, StatusResponse.class));
    }

    /// Fetches diagnostic evidence from one endpoint. Returns failures as values because they are evidence, too.
    ///
    /// @param index index of the entry in question, 0 for none
    public Attempt<Evidence> why(Endpoint endpoint, long index, Duration timeLimit) {
        return evidence(endpoint, new RequestTarget(Paths.WHY).parameter("index", index), timeLimit);
    }

    /// Asks one member how to continue without a majority.
    public Attempt<RecoveryAdvice> recovery(Endpoint endpoint, Duration timeLimit) {
        return transport.attempt(endpoint, ApiRequest.read(Paths.RECOVERY, RecoveryAdvice.class), timeLimit);
    }

    /// Fetches the leader's evidence through another member.
    public Attempt<Evidence> whyOfLeader(Endpoint endpoint, long index, Duration timeLimit) {
        return evidence(endpoint, new RequestTarget(Paths.WHY).parameter("index", index).parameter(Paths.LEADER, true), timeLimit);
    }

    /// Fetches a member's evidence through another member.
    public Attempt<Evidence> whyOfMember(Endpoint endpoint, long id, long index) {
        RequestTarget target = new RequestTarget(Paths.WHY).parameter("index", index);
        return evidence(endpoint, target.parameter(Paths.MEMBER, Bytes.utf8(Long.toUnsignedString(id))), timeout);
    }

    private Attempt<Evidence> evidence(Endpoint endpoint, RequestTarget target, Duration timeLimit) {
        return transport.attempt(endpoint, ApiRequest.read(evidenceTarget(target), Evidence.class), timeLimit);
    }

    /// Asks the member to leave out keys and prefixes, if this client hides them.
    private String evidenceTarget(RequestTarget target) {
        return (hidesKeys ? target.parameter(Paths.KEYS, false) : target).toString();
    }

    /// Incidents that the connected member has recorded since the given Unix time in milliseconds.
    public IncidentsResponse incidents(long sinceMillis) throws RequestException {
        RequestTarget target = new RequestTarget(Paths.INCIDENTS).parameter("since", sinceMillis);
        return send(ApiRequest.read(evidenceTarget(target), IncidentsResponse.class));
    }

    /// The heaviest clients and prefixes of all members.
    ///
    /// @param window `minute` or `hour`
    public ClientsResponse clients(String window) throws RequestException {
        return send(ApiRequest.read(new RequestTarget(Paths.CLIENTS).parameter("window", window).toString(), ClientsResponse.class));
    }

    /// @param depth levels of the tree below the prefix
    /// @param limit most children of one node
    public SpaceResponse space(Bytes prefix, int depth, int limit) throws RequestException {
        RequestTarget target = new RequestTarget(Paths.SPACE).parameter("prefix", prefix).parameter("depth", depth).parameter("limit",
                limit);
        return send(ApiRequest.read(target.toString(), SpaceResponse.class));
    }

    /// The authors of the recent changes of a key, from all members.
    public ChangeAuthors authors(Bytes key) throws RequestException {
        return authors(key, null);
    }

    /// @param before the previous page's `next` field, null for the newest changes
    public ChangeAuthors authors(Bytes key, @Nullable Long before) throws RequestException {
        RequestTarget target = new RequestTarget(Paths.AUTHORS).parameter("key", key);
        return send(ApiRequest.read((before == null ? target : target.parameter("before", before)).toString(), ChangeAuthors.class));
    }

    /// The connected member's metrics in the Prometheus text format.
    public String metrics() throws RequestException {
        return new String(downloadBytes(Paths.METRICS), StandardCharsets.UTF_8);
    }

    /// The last lines that the connected member's process logged.
    public String processLog() throws RequestException {
        return new String(downloadBytes(Paths.PROCESS_LOG), StandardCharsets.UTF_8);
    }

    /// Downloads the connected member's recording into memory.
    public byte[] recordingBytes() throws RequestException {
        return downloadBytes(Paths.RECORD);
    }

    private byte[] downloadBytes(String path) throws RequestException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        byte[] buffer = new byte[8 << 10];
        try (Download download = open(endpoint -> transport.download(endpoint, path, null, timeout))) {
            for (int count = download.read(buffer); count >= 0; count = download.read(buffer)) {
                all.write(buffer, 0, count);
            }
        }
        return all.toByteArray();
    }

    public MembersResponse members() throws RequestException {
        return send(ApiRequest.read(Paths.MEMBERS, MembersResponse.class));
    }

    /// @param force whether to override the check that protects the quorum
    public MembersResponse change(MembershipChange change, boolean force) throws RequestException {
        RequestTarget target = new RequestTarget(change.path());
        if (force) {
            target.parameter(Paths.FORCE, true);
        }
        return send(unrepeatableWrite(change.method(), target.toString(), change.body(), MembersResponse.class));
    }

    /// Previews a change without making it.
    public ChangePreview preview(MembershipChange change) throws RequestException {
        Object body = change.body();
        String target = new RequestTarget(change.path()).parameter(Paths.DRY_RUN, true).toString();
        return send(
                new ApiRequest<>(change.method(), target, body == null ? null : transport.json(body), ChangePreview.class, Safety.READ,
                        null));
    }

    public TransferResponse transfer(long to) throws RequestException {
        return send(unrepeatableWrite("POST", Paths.TRANSFER, new TransferRequest(to), TransferResponse.class));
    }

    public LogResponse log(@Nullable Long from, @Nullable Long to, @Nullable Integer limit) throws RequestException {
        RequestTarget target = new RequestTarget(Paths.LOG);
        if (from != null) {
            target.parameter("from", from);
        }
        if (to != null) {
            target.parameter("to", to);
        }
        if (limit != null) {
            target.parameter("limit", limit);
        }
        return send(ApiRequest.read(target.toString(), LogResponse.class));
    }

    public OverwrittenResponse overwritten() throws RequestException {
        return send(ApiRequest.read(Paths.OVERWRITTEN, OverwrittenResponse.class));
    }

    /// Fetches the journey of the entry at `index`. Without an index, uses the newest write of `key`, or of any key if `key` is null.
    public Journey journey(@Nullable Long index, @Nullable Bytes key) throws RequestException {
        RequestTarget target = new RequestTarget(Paths.JOURNEY_CLUSTER);
        if (index != null) {
            target.parameter("index", index);
        } else if (key != null) {
            target.parameter("key", key);
        } else {
            target.parameter("last", true);
        }
        return send(ApiRequest.read(target.toString(), Journey.class));
    }

    public ReadyResponse readys(int last) throws RequestException {
        return send(ApiRequest.read(new RequestTarget(Paths.READY).parameter("last", last).toString(), ReadyResponse.class));
    }

    /// Streams the connected member's new Readys.
    public JsonLines<ReadyTrace> followReadys() throws RequestException {
        return open(endpoint -> transport.stream(endpoint, Paths.READY_STREAM, ReadyTrace.class, timeout));
    }

    /// Streams the result of a job on the archive; see [ArchiveClient].
    JsonLines<ArchiveFrame> archive(String target) throws RequestException {
        return open(endpoint -> transport.stream(endpoint, target, ArchiveFrame.class, timeout));
    }

    /// Streams key changes from one member; see [KeyWatch].
    ///
    /// @param after revision after which to start; null for new changes only
    JsonLines<WatchFrame> watch(KeyWatch.Keys keys, @Nullable Long after) throws RequestException {
        RequestTarget target = new RequestTarget(Paths.WATCH).parameter(keys.prefix() ? "prefix" : "key", keys.name());
        if (keys.end() != null) {
            target.parameter("end", keys.end());
        }
        if (after != null) {
            target.parameter("after", after);
        }
        if (keys.previous()) {
            target.parameter("previous", true);
        }
        return open(endpoint -> transport.stream(endpoint, target.toString(), WatchFrame.class, timeout));
    }

    /// A page of the changes of a key, beginning with the oldest ones.
    ///
    /// @param token the previous page's `next` field, null for the first page
    public HistoryResponse history(Bytes key, boolean serializable, @Nullable String token) throws RequestException {
        RequestTarget target = new RequestTarget(Paths.HISTORY).parameter("key", key).flag("serializable", serializable);
        target = token == null ? target.flag("oldest", true) : target.parameter("page", token);
        return send(ApiRequest.read(target.toString(), HistoryResponse.class));
    }

    /// The newest page of the changes of a key. A member of 0.6.0 serves no other, and does not say whether there are more.
    public HistoryResponse newestChanges(Bytes key, boolean serializable) throws RequestException {
        RequestTarget target = new RequestTarget(Paths.HISTORY).parameter("key", key).flag("serializable", serializable);
        return send(ApiRequest.read(target.toString(), HistoryResponse.class));
    }

    public DeleteResponse deletePrefix(Bytes prefix) throws RequestException {
        return writeInSession("DELETE", new RequestTarget(Paths.KV).parameter("prefix", prefix).toString(), null, DeleteResponse.class);
    }

    /// @param transaction JSON, see `docs/reference/http-api.md`
    public TxnResponse transaction(byte[] transaction) throws RequestException {
        return writeInSession("POST", Paths.TXN, transaction, TxnResponse.class);
    }

    public TxnResponse transaction(TxnRequest transaction) throws RequestException {
        return transaction(transport.json(transaction));
    }

    /// Calls a method of etcd's JSON gateway; see [EtcdGateway].
    ObjectNode gateway(String method, ObjectNode request, boolean write) throws RequestException {
        return post((security().hasIdentity() ? Paths.ETCD : EtcdGateway.PATH) + method, request, write);
    }

    /// Calls a method of the Auth service; see [AuthClient].
    ObjectNode auth(String method, ObjectNode request, boolean write) throws RequestException {
        // a new password is a credential, too, so it does not go to the advertised URL that 'connect' has chosen
        List<Endpoint> named = endpoints().stream().filter(security()::isNamed).toList();
        Cluster receiver = request.has("password") && !named.isEmpty() && !named.equals(endpoints()) ? with(named, timeout) : this;
        return receiver.post(AuthClient.PATH + method, request, write);
    }

    private ObjectNode post(String path, ObjectNode request, boolean write) throws RequestException {
        return send(new ApiRequest<>("POST", path, transport.json(request), ObjectNode.class, write ? Safety.WRITE : Safety.READ, null));
    }

    /// Succeeds if the member can serve a linearizable read. Needs no permission.
    public void checkHealth() throws RequestException {
        send(ApiRequest.read(Paths.HEALTH, Void.class));
    }

    /// The body of `/health`, also with status 503.
    record HealthBody(String health, String reason) {}

    /// Why a member fails `/health`; empty if it passes.
    public Optional<String> healthFault(Endpoint member) {
        Attempt<HealthBody> attempt = transport.attempt(member, ApiRequest.read(Paths.HEALTH, HealthBody.class), timeout);
        if (attempt instanceof Attempt.Answered<HealthBody>(HealthBody body)) {
            return body.health().equals("true") ? Optional.empty() : Optional.of(body.reason());
        }
        return Optional.of("no valid answer in time");
    }

    /// Lets one member send its clients elsewhere for a while.
    public void drain(Endpoint member) throws RequestException {
        with(List.of(member), timeout).send(new ApiRequest<>("POST", Paths.DRAIN, new byte[0], Void.class, Safety.READ, null));
    }

    /// Succeeds if the member is a voter with a quorum. Needs no permission.
    public Attempt<Void> checkServing(Endpoint member) {
        return transport.attempt(member, ApiRequest.read("/readyz?exclude=draining", Void.class), timeout);
    }

    /// Whether the member answers that it sends its clients elsewhere.
    public boolean isDraining(Endpoint member) {
        Attempt<DrainResponse> attempt = transport.attempt(member, ApiRequest.read(Paths.DRAIN, DrainResponse.class), timeout);
        return attempt instanceof Attempt.Answered<DrainResponse>(DrainResponse answer) && answer.draining();
    }

    public RevisionResponse compact(long revision) throws RequestException {
        return send(unrepeatableWrite("POST", Paths.COMPACT, new CompactRequest(revision), RevisionResponse.class));
    }

    public LeaseResponse grantLease(long ttlSeconds) throws RequestException {
        return send(unrepeatableWrite("POST", Paths.LEASES, new LeaseRequest(ttlSeconds, null), LeaseResponse.class));
    }

    public LeasesResponse leases() throws RequestException {
        return send(ApiRequest.read(Paths.LEASES, LeasesResponse.class));
    }

    public LeaseResponse lease(String id) throws RequestException {
        return send(ApiRequest.read(new RequestTarget(Paths.LEASES).segment(id).toString(), LeaseResponse.class));
    }

    /// Renews a lease. Safe to repeat.
    public LeaseResponse keepAlive(String id) throws RequestException {
        String target = new RequestTarget(Paths.LEASES).segment(id).segment(Paths.KEEP_ALIVE).toString();
        return send(new ApiRequest<>("POST", target, null, LeaseResponse.class, Safety.READ, null));
    }

    /// Grants a lease with a given id.
    public LeaseResponse grantLease(long ttlSeconds, String id) throws RequestException {
        return send(unrepeatableWrite("POST", Paths.LEASES, new LeaseRequest(ttlSeconds, id), LeaseResponse.class));
    }

    public RevisionResponse revokeLease(String id) throws RequestException {
        return send(unrepeatableWrite("DELETE", new RequestTarget(Paths.LEASES).segment(id).toString(), null, RevisionResponse.class));
    }

    /// Downloads a snapshot with every write that has been acknowledged.
    ///
    /// @param serializable whether what the connected member has applied is enough
    /// @param part         the part received so far; the download resumes after it if the member still has that snapshot
    public Download snapshot(boolean serializable, Download.@Nullable DownloadedPart part) throws RequestException {
        String target = serializable ? new RequestTarget(Paths.SNAPSHOT).parameter("serializable", true).toString() : Paths.SNAPSHOT;
        try {
            return open(endpoint -> transport.download(endpoint, target, part, snapshotTimeout(endpoint)));
        } catch (RequestException e) {
            // a member of 0.6.0 rejects the parameter, and serves only such snapshots
            if (serializable && e.is(ErrorCode.INVALID_ARGUMENT)) {
                return snapshot(false, part);
            }
            throw e;
        }
    }

    /// The member writes and verifies the whole snapshot before it sends the first byte, so the time for that grows with its store.
    private Duration snapshotTimeout(Endpoint endpoint) {
        Attempt<StatusResponse> status = transport.attempt(endpoint, ApiRequest.read(Paths.STATUS, StatusResponse.class), timeout);
        long storeBytes = status instanceof Attempt.Answered<StatusResponse>(StatusResponse answer) ? answer.store().size().bytes() : 0;
        return transport.downloadIdleTimeout().multipliedBy(1 + storeBytes / SNAPSHOT_BYTES_PER_TIMEOUT);
    }

    /// Downloads the connected member's recording.
    public Download recording() throws RequestException {
        return open(endpoint -> transport.download(endpoint, Paths.RECORD, null, timeout));
    }

    private <T> T open(Failover.StreamOpener<T> request) throws RequestException {
        return failover.open(request, timeout);
    }

    /// Cancels running requests, and all new ones until [#resume] is called. This also ends a command that sends several requests.
    public void cancel() {
        transport.cancelAll();
    }

    public void resume() {
        transport.resume();
    }

    public <T> ApiRequest<T> putRequest(Bytes key, Bytes value, Class<T> answer) {
        return new ApiRequest<>("PUT", writeTarget(key, null).toString(), transport.json(new PutRequest(value)), answer,
                Safety.REPEATABLE_WRITE,
                IdempotencyHeader.unique());
    }

    public <T> ApiRequest<T> deleteRequest(Bytes key, Class<T> answer) {
        return new ApiRequest<>("DELETE", writeTarget(key, null).toString(), null, answer, Safety.REPEATABLE_WRITE,
                IdempotencyHeader.unique());
    }

    public <T> ApiRequest<T> getRequest(Bytes key, boolean serializable, Class<T> answer) {
        return ApiRequest.read(getTarget(key, serializable), answer);
    }

    private static String getTarget(Bytes key, boolean serializable) {
        RequestTarget target = new RequestTarget(Paths.KV).segment(key);
        return (serializable ? target.parameter("serializable", true) : target).toString();
    }

    private static RequestTarget writeTarget(Bytes key, @Nullable Long ifRevision) {
        RequestTarget target = new RequestTarget(Paths.KV).segment(key);
        return ifRevision != null ? target.parameter("ifRevision", ifRevision) : target;
    }

    <T> ApiRequest<T> unrepeatableWrite(String method, String target, @Nullable Object body, Class<T> answer) {
        return new ApiRequest<>(method, target, body == null ? null : transport.json(body), answer, Safety.WRITE, null);
    }

    <T> T send(ApiRequest<T> request) throws RequestException {
        return failover.send(request, timeout);
    }
}
