package dev.raftd.it.follow;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.FollowStatus.SwitchStatus;
import dev.raftd.api.Paths;
import dev.raftd.api.RevisionResponse;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import dev.raftd.it.grpc.EtcdClient;
import dev.raftd.it.grpc.EtcdClient.Answer;
import dev.raftd.it.grpc.Method;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A member of etcd or raftd, and a client for it. It keeps its ports and its data directory over restarts.
final class StoreProcess {
    /// As a key and as the end of a range, it selects all keys.
    static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    /// Query parameter of a switch that must not run out of time on a busy machine.
    static final String LONG_PAUSE = Paths.PAUSE_MILLIS + "=60000";
    static final String SKIP_CLIENTS = Paths.SKIP_CLIENT_CHECK + "=true";
    /// The answer of a fenced source to a change.
    static final String FENCED = "DATA_LOSS: etcdserver: corrupt cluster";

    /// The result of `HashKV`.
    ///
    /// @param compacted 0 if nothing was compacted
    record KeysHash(long revision, long compacted, int hash) {}

    private final CopySite.Launcher launcher;
    private final int id;
    private final Path dir;
    private final List<Integer> ports = Dist.freePorts(2);
    private List<String> flags = List.of();
    private Map<String, String> environment = Map.of();
    private int starts;
    private @Nullable Member member;
    private @Nullable EtcdClient client;

    StoreProcess(CopySite.Launcher launcher, int id, Path dir) {
        this.launcher = launcher;
        this.id = id;
        this.dir = dir;
    }

    String name() {
        return "m" + id;
    }

    int port() {
        return ports.getFirst();
    }

    String url() {
        return "http://127.0.0.1:" + port();
    }

    String peerUrl() {
        return "http://127.0.0.1:" + ports.getLast();
    }

    Path dataDir() {
        return dir.resolve("data");
    }

    Member member() {
        return Objects.requireNonNull(member, "the process was never started");
    }

    EtcdClient client() {
        return Objects.requireNonNull(client, "the process was never started");
    }

    // The process.

    void javaOptions(String options) {
        environment = Map.of("RAFTD_JAVA_OPTS", options);
    }

    /// Starts the process with these flags beside its name, directory and URLs, and does not wait.
    void launch(String... more) throws IOException {
        assertThat(isRunning()).isFalse();
        flags = List.of(more);
        List<String> etcdFlags = List.of("--name=" + name(), "--initial-advertise-peer-urls=" + peerUrl());
        List<String> program = switch (launcher) {
            case ETCD -> List.of("etcd");
            case RAFTD_START -> Dist.command("raftd", "start", "--id=" + id, "--request-timeout=60s");
            case RAFTD_ETCD -> Dist.command("raftd", "etcd");
        };
        List<String> command = new ArrayList<>(program);
        command.addAll(launcher == CopySite.Launcher.RAFTD_START ? List.of() : etcdFlags);
        command.addAll(List.of("--data-dir=" + dataDir(), "--listen-client-urls=" + url(), "--advertise-client-urls=" + url(),
                "--listen-peer-urls=" + peerUrl(), "--bcrypt-cost=4"));
        command.addAll(flags);
        starts++;
        member = new Member(id, url(), dir.resolve(starts + ".log"), command, environment);
        member.start();
        // a channel that has failed to connect would wait before its next attempt
        useToken(null);
    }

    /// Starts the process with its last flags except one, and does not wait.
    void launchWithout(String flag) throws IOException {
        assertThat(flags).contains(flag);
        launch(flags.stream().filter(other -> !other.equals(flag)).toArray(String[]::new));
    }

    StoreProcess start(String... more) throws IOException {
        launch(more);
        awaitReady();
        return this;
    }

    /// Starts the process with its last flags, after killing it if it runs.
    void restart() throws IOException {
        kill();
        start(flags.toArray(String[]::new));
    }

    boolean isReady() throws IOException {
        String output = member().output();
        assertThat(isRunning()).as(output).isTrue();
        return output.contains(launcher == CopySite.Launcher.ETCD ? "serving client traffic insecurely" : "ready to serve client requests");
    }

    void awaitReady() {
        await("the start", this::isReady);
    }

    boolean isRunning() {
        return member != null && member.isRunning();
    }

    /// Sends SIGKILL if the process runs.
    void kill() {
        if (member != null) {
            member.close();
            client().close();
        }
    }

    /// @param name such as `STOP`
    void signal(String name) throws IOException, InterruptedException {
        CopySite.run(List.of("kill", "-" + name, Long.toString(member().pid())));
    }

    /// Kills the process, and moves its data directory aside.
    void loseData() throws IOException {
        kill();
        if (Files.exists(dataDir())) {
            Files.move(dataDir(), dir.resolve("lost-" + starts));
        }
    }

    /// Replaces the data with a backup, for a cluster of this member alone.
    void restore(Path backup, String... options) throws IOException, InterruptedException {
        loseData();
        List<String> command = new ArrayList<>(launcher == CopySite.Launcher.ETCD
                ? List.of("etcdutl", "snapshot", "restore", "--name=" + name(), "--initial-cluster=" + name() + "=" + peerUrl())
                : Dist.command("raftd", "restore", "--id=" + id));
        command.addAll(List.of(backup.toString(), "--data-dir=" + dataDir(), "--initial-advertise-peer-urls=" + peerUrl()));
        CopySite.run(command, options);
    }

    void await(String what, RealCluster.Condition condition) {
        RealCluster.await(what + " at " + url(), condition, () -> member().output());
    }

    String etcdctl(String... words) throws IOException, InterruptedException {
        return CopySite.run(List.of("etcdctl", "--endpoints=" + url(), "--command-timeout=60s", "--dial-timeout=60s"), words);
    }

    String raftctl(String... words) throws IOException, InterruptedException {
        return CopySite.run(Dist.command("raftctl", "--endpoints=" + url(), "--timeout=60s"), words);
    }

    // etcd's API.

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    static EtcdApi.PutRequest putOf(String key, String value) {
        return EtcdApi.PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
    }

    static EtcdApi.RangeRequest keyOf(String key) {
        return EtcdApi.RangeRequest.newBuilder().setKey(bytes(key)).build();
    }

    Answer send(Method method, Message request) throws InterruptedException {
        return client().await(client().start(method, request));
    }

    Answer authenticate(String user, String password) throws InterruptedException {
        return send(Method.AUTHENTICATE, EtcdApi.AuthenticateRequest.newBuilder().setName(user).setPassword(password).build());
    }

    /// Sends the following requests as this user, until the next start.
    void logIn(String user, String password) throws InterruptedException {
        useToken(null);
        Answer answer = authenticate(user, password);
        if (!(answer instanceof Answer.Response(EtcdApi.AuthenticateResponse login))) {
            throw new AssertionError(user + " cannot log in at " + url() + ": " + answer.text());
        }
        useToken(login.getToken());
        member().logIn(user, password);
    }

    private void useToken(@Nullable String token) {
        if (client != null) {
            client.close();
        }
        client = EtcdClient.unlimited(url(), port(), token);
    }

    /// Returns the revision, as do the other writes.
    long put(String key, String value) throws InterruptedException {
        return put(key, value, 0);
    }

    long put(String key, String value, long lease) throws InterruptedException {
        return client().call(Method.PUT, putOf(key, value).toBuilder().setLease(lease).build(), EtcdApi.PutResponse.class).getHeader()
                .getRevision();
    }

    /// @param end empty for one key
    long delete(String key, String end) throws InterruptedException {
        return client().call(Method.DELETE, EtcdApi.DeleteRangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end)).build(),
                EtcdApi.DeleteRangeResponse.class).getHeader().getRevision();
    }

    /// Puts the keys in one revision.
    long putAll(Stream<EtcdApi.PutRequest> puts) throws InterruptedException {
        return commit(puts.map(put -> EtcdApi.RequestOp.newBuilder().setRequestPut(put).build()).toList());
    }

    long commit(List<EtcdApi.RequestOp> operations) throws InterruptedException {
        return client().call(Method.TXN, EtcdApi.TxnRequest.newBuilder().addAllSuccess(operations).build(), EtcdApi.TxnResponse.class)
                .getHeader().getRevision();
    }

    void compact(long revision) throws InterruptedException {
        client().call(Method.COMPACT, EtcdApi.CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build(),
                EtcdApi.CompactionResponse.class);
    }

    long grant(long seconds) throws InterruptedException {
        return client().call(Method.GRANT, EtcdApi.LeaseGrantRequest.newBuilder().setTTL(seconds).build(), EtcdApi.LeaseGrantResponse.class)
                .getID();
    }

    void revoke(long lease) throws InterruptedException {
        client().call(Method.REVOKE, EtcdApi.LeaseRevokeRequest.newBuilder().setID(lease).build(), EtcdApi.LeaseRevokeResponse.class);
    }

    /// Returns the new time to live; 0 if the lease does not exist.
    long keepAlive(long lease) throws InterruptedException {
        return client().call(Method.KEEP_ALIVE, EtcdApi.LeaseKeepAliveRequest.newBuilder().setID(lease).build(),
                EtcdApi.LeaseKeepAliveResponse.class).getTTL();
    }

    EtcdApi.LeaseTimeToLiveResponse timeToLive(long lease) throws InterruptedException {
        return client().call(Method.TIME_TO_LIVE, EtcdApi.LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build(),
                EtcdApi.LeaseTimeToLiveResponse.class);
    }

    void setAlarm(EtcdApi.AlarmType type, long memberId, boolean isRaised) throws InterruptedException {
        client().call(Method.ALARM, EtcdApi.AlarmRequest.newBuilder().setAlarm(type).setMemberID(memberId)
                .setAction(isRaised ? EtcdApi.AlarmRequest.AlarmAction.ACTIVATE : EtcdApi.AlarmRequest.AlarmAction.DEACTIVATE).build(),
                EtcdApi.AlarmResponse.class);
    }

    /// Each as its type and its member id, such as `CORRUPT 7`.
    List<String> alarms() throws InterruptedException {
        return client().call(Method.ALARM, EtcdApi.AlarmRequest.getDefaultInstance(), EtcdApi.AlarmResponse.class).getAlarmsList().stream()
                .map(alarm -> alarm.getAlarm() + " " + Long.toUnsignedString(alarm.getMemberID())).toList();
    }

    EtcdApi.RangeResponse range(EtcdApi.RangeRequest request) throws InterruptedException {
        return client().call(Method.RANGE, request, EtcdApi.RangeResponse.class);
    }

    /// The value by a linearizable read; null if the key does not exist.
    @Nullable
    String get(String key) throws InterruptedException {
        EtcdApi.RangeResponse response = range(keyOf(key));
        return response.getKvsCount() == 0 ? null : response.getKvs(0).getValue().toStringUtf8();
    }

    /// This member's revision, by a serializable read.
    long revision() throws InterruptedException {
        return range(keyOf("none").toBuilder().setSerializable(true).build()).getHeader().getRevision();
    }

    /// All keys by a serializable read.
    ///
    /// @param revision 0 for the current one
    List<EtcdApi.KeyValue> keys(long revision) throws InterruptedException {
        return range(EtcdApi.RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setRevision(revision).setSerializable(true).build())
                .getKvsList();
    }

    KeysHash hash() throws InterruptedException {
        EtcdApi.HashKVResponse hash = client().call(Method.HASH_KV, EtcdApi.HashKVRequest.getDefaultInstance(),
                EtcdApi.HashKVResponse.class);
        return new KeysHash(hash.getHeader().getRevision(), Math.max(0, hash.getCompactRevision()), hash.getHash());
    }

    /// The granted seconds of each lease. A lease that ends meanwhile has 0.
    Map<Long, Long> leases() throws InterruptedException {
        Map<Long, Long> leases = new TreeMap<>();
        for (EtcdApi.LeaseStatus lease : client()
                .call(Method.LEASES, EtcdApi.LeaseLeasesRequest.getDefaultInstance(), EtcdApi.LeaseLeasesResponse.class).getLeasesList()) {
            leases.put(lease.getID(), client().call(Method.TIME_TO_LIVE,
                    EtcdApi.LeaseTimeToLiveRequest.newBuilder().setID(lease.getID()).build(), EtcdApi.LeaseTimeToLiveResponse.class)
                    .getGrantedTTL());
        }
        return leases;
    }

    List<EtcdApi.Event> events(long firstRevision, long lastRevision) throws InterruptedException {
        try (EventLog log = new EventLog(client(), firstRevision)) {
            return log.until(lastRevision);
        }
    }

    boolean leads() throws InterruptedException {
        EtcdApi.StatusResponse status = client().call(Method.STATUS, EtcdApi.StatusRequest.getDefaultInstance(),
                EtcdApi.StatusResponse.class);
        return status.getLeader() == status.getHeader().getMemberId();
    }

    // A copy.

    FollowStatus follow() throws IOException, InterruptedException {
        return Objects.requireNonNull(member().status().follow(), "the member is not a copy");
    }

    /// Returns the first status that meets the condition.
    FollowStatus awaitFollow(String what, Predicate<FollowStatus> condition) {
        AtomicReference<FollowStatus> last = new AtomicReference<>();
        RealCluster.await(what + " at " + url(), () -> {
            last.set(follow());
            return condition.test(last.get());
        }, () -> last.get() + "\n" + member().output());
        return last.get();
    }

    /// Waits until the copy has a revision, and fails at once if it stops.
    void awaitRevision(long revision) {
        awaitCopied("revision " + revision, () -> follow().revision() >= revision);
    }

    private void awaitCopied(String what, RealCluster.Condition condition) {
        RealCluster.await(what + " at " + url(), () -> {
            FollowStatus status = follow();
            assertThat(status.followsSource()).as(status.toString()).isTrue();
            return condition.holds();
        }, () -> follow() + "\n" + member().output());
    }

    /// Sends a request without a body, which must succeed.
    <T> T post(String path, Class<T> type) throws IOException, InterruptedException {
        HttpResponse<String> response = member().post(path, "");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return Member.JSON.readValue(response.body(), type);
    }

    StoreProcess forward() throws IOException, InterruptedException {
        post(Paths.FOLLOW_FORWARD, RevisionResponse.class);
        return this;
    }

    /// Returns the request for [#awaitSwitch].
    long requestSwitch(String... parameters) throws IOException, InterruptedException {
        return post(Paths.FOLLOW_SWITCH + "?" + String.join("&", parameters), FollowStatus.SwitchRequested.class).request();
    }

    /// Waits for the end of a switch, which must have this step.
    SwitchStatus awaitSwitch(long request, String step) {
        SwitchStatus end = awaitSwitch(request);
        assertThat(end.step()).as(end.detail()).isEqualTo(step);
        return end;
    }

    SwitchStatus awaitSwitch(long request) {
        return Objects.requireNonNull(awaitFollow("the end of the switch",
                status -> status.lastSwitch() != null && status.lastSwitch().request() == request && !status.lastSwitch().inProgress())
                .lastSwitch());
    }

    /// Runs a switch that must succeed.
    SwitchStatus switchOver(String... parameters) throws IOException, InterruptedException {
        return awaitSwitch(requestSwitch(CopySite.flags(List.of(LONG_PAUSE), parameters)), SwitchStatus.DONE);
    }

    /// Runs a switch that a check must refuse, and returns the reason.
    String refusalOfSwitch(String... parameters) throws IOException, InterruptedException {
        return awaitSwitch(requestSwitch(parameters), SwitchStatus.REFUSED).detail();
    }

    FollowStatus awaitProblem(String text) {
        return awaitFollow("the report '" + text + "'", status -> String.valueOf(status.problem()).contains(text));
    }

    FollowStatus.VerifyResult verify() throws IOException, InterruptedException {
        long request = post(Paths.FOLLOW_VERIFY, FollowStatus.VerifyRequested.class).request();
        return Objects.requireNonNull(awaitFollow("the verification",
                status -> status.verification() != null && status.verification().request() >= request).verification());
    }

    /// Waits until this copy has caught up with a source that no longer changes, and compares the keys, their history and the leases.
    void assertBecomesCopyOf(StoreProcess source) throws InterruptedException {
        // the member of the source may lag, too
        var _ = source.get("none");
        KeysHash expected = source.hash();
        Map<Long, Long> leases = source.leases();
        awaitRevision(expected.revision());
        awaitCopied("the compaction", () -> member().status().store().size().compactedRevision() >= expected.compacted());
        awaitCopied("the leases " + leases, () -> leases().equals(leases));
        assertThat(hash()).isEqualTo(expected);
        assertThat(keys(0)).isEqualTo(source.keys(0));
        long first = Math.max(1, expected.compacted()) + 1;
        if (first <= expected.revision()) {
            assertThat(events(first, expected.revision())).isEqualTo(source.events(first, expected.revision()));
        }
    }

    /// The same, and the copy's own verification agrees.
    void assertBecomesVerifiedCopyOf(StoreProcess source) throws IOException, InterruptedException {
        assertBecomesCopyOf(source);
        FollowStatus.VerifyResult result = verify();
        assertThat(result.verdict()).as(result.detail()).isEqualTo("equal");
        assertThat(result.revision()).isEqualTo(source.revision());
    }
}
