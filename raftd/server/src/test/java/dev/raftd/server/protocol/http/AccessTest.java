package dev.raftd.server.protocol.http;

import static dev.raftd.server.protocol.http.RawHttp2Client.DATA;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_STREAM;
import static dev.raftd.server.protocol.http.RawHttp2Client.HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.frame;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Paths;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.access.gate.Credential;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.network.net.ListenerRole;
import dev.raftd.server.network.net.ListenerTls;
import dev.raftd.server.network.tls.MemberTls;
import dev.raftd.server.network.tls.TestPki;
import dev.raftd.server.network.tls.TlsSettings;
import dev.raftd.server.network.tls.TlsSettings.TlsPort;
import dev.raftd.server.network.transport.TestPeer;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.tls.CertificateRequest;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import javax.net.SocketFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// No route or method reaches the member without the gate's consent.
@Timeout(120)
final class AccessTest extends UsersServerTest {
    /// Valid bodies, by the name of the route.
    private static final Map<String, String> BODIES = Map.of("kv_put", "{\"value\":\"v\"}", "propose", "{\"value\":\"v\"}", "txn",
            "{\"then\":[{\"get\":\"a\"}]}",
            "compact", "{\"revision\":1}", "lease_grant", "{\"ttlSeconds\":5}", "lease_grant_batch",
            "{\"leases\":[{\"id\":\"2a\",\"ttlSeconds\":5}]}", "member_add",
            "{\"id\":2,\"learner\":true,\"peerUrl\":\"http://127.0.0.1:1\"}",
            "member_replace", "{\"id\":2,\"peerUrl\":\"http://127.0.0.1:1\"}", "transfer", "{\"to\":2}");
    private static final Map<String, String> QUERIES = Map.of("kv_delete_prefix", "?prefix=a", "changes", "?prefix=a", "history", "?key=a",
            "authors", "?key=a",
            "watch", "?key=a", "journey", "?index=1", "journey_cluster", "?index=1", "backup_revision", "?time=1", "backup_keys",
            "?revision=1");

    /// Requests that pass validation, which comes before the check of permissions.
    private static final Map<String, String> GATEWAY_BODIES = Map.of("Txn", "{'compare':[{'key':'YQ=='}]}", "Watch",
            "{'create_request':{'key':'YQ=='}}", "LeaseGrant", "{'TTL':60}", "Proclaim", "{'leader':{'key':'YQ=='}}", "Resign",
            "{'leader':{'key':'YQ=='}}", "UserGet", "{'name':'root'}", "RoleGet", "{'role':'app'}");
    /// Lease 1 has the key `a`.
    private static final String GATEWAY_BODY = "{'key':'YQ==','name':'YQ==','ID':1}";
    private static final Set<String> OPEN_TO_ANY_USER = Set.of("status", "why", "log_overwritten", "overview", "incidents_cluster",
            "incidents", "clients",
            "space", "members", "session_open", "lease_grant", "lease_grant_batch", "LeaseGrant",
            "LeaseTimeToLive", "MemberList", "Status", "Alarm");

    @BeforeEach
    void addLease() throws IOException {
        assertThat(v3(root, "lease/grant", "{'ID':1,'TTL':60}")).isEqualTo(OK);
        assertThat(v3(root, "kv/put", "{'key':'YQ==','lease':1}")).isEqualTo(OK);
        requests.calls.clear();
    }

    private static String request(String authorization, Route route) {
        if (route.path().startsWith(Paths.ETCD)) {
            return request(authorization, "POST " + route.path(), body(route.name()));
        }
        String target = route.path().replace("{id}", "1").replace("{key}", "a") + QUERIES.getOrDefault(route.name(), "");
        return request(authorization, route.method() + " " + target, BODIES.getOrDefault(route.name(), route.takesBody() ? "{}" : ""));
    }

    private static String shortName(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    private static String body(String method) {
        return GATEWAY_BODIES.getOrDefault(shortName(method), GATEWAY_BODY);
    }

    private Message message(String method) throws IOException {
        String served = method.replace("RangeStream", "Range");
        Message.Builder request = requests.services.jsonPaths().values().stream().filter(json -> json.grpcPath().equals(served)).findFirst()
                .orElseThrow().request().get().newBuilderForType();
        JsonFormat.parser().ignoringUnknownFields().merge(body(method), request);
        return request.build();
    }

    private List<Route> protectedRoutes(String prefix) {
        return server.routes().stream().filter(route -> route.access() != Access.NONE && route.path().startsWith(prefix)).toList();
    }

    /// Without `Watch`, whose stream stays open after a refusal.
    private List<String> protectedMethods() {
        return requests.services.methods().entrySet().stream().filter(method -> method.getValue().access() != Access.NONE)
                .map(Map.Entry::getKey).filter(path -> !path.equals("/etcdserverpb.Watch/Watch")).toList();
    }

    /// The status in the form in which a method reports it.
    private static String reported(String method, String status) {
        return method.endsWith("/Observe") ? OK : method.startsWith("/v3") ? status.replaceFirst("[0-9]+", "2") : status;
    }

    private static int grpcStatus(int port, String path) throws IOException {
        return Integer.parseInt(grpc(port, path, EtcdApi.AuthStatusRequest.getDefaultInstance()).split(" ", 2)[0]);
    }

    private void assertThatOnlyPermissionsWereRead() {
        assertThat(requests.calls).allMatch(call -> call.startsWith("read "));
        assertThat(requests.openViews()).isZero();
    }

    private List<String> paths(Predicate<Route> matches) {
        return server.routes().stream().filter(matches).map(Route::path).distinct().toList();
    }

    @Test
    void onlyTheseRoutesAndMethodsAreOpenToEveryone() {
        assertThat(paths(route -> route.access() == Access.NONE)).allMatch(path -> path.matches(
                "/|/ui/.*|/version|/health|/metrics|/debug/vars|/(livez|readyz)(/.*)?|/v3(beta)?/(auth/authenticate|auth/status|\\{key})|/v1/auth/(authenticate|status)|/v1/login"));
        assertThat(requests.services.methods().keySet()).filteredOn(path -> requests.services.methods().get(path).access() == Access.NONE)
                .containsExactlyInAnyOrder("/etcdserverpb.Auth/Authenticate", "/etcdserverpb.Auth/AuthStatus",
                        "/grpc.health.v1.Health/Check",
                        "/grpc.health.v1.Health/Watch");
    }

    @Test
    void routesThatCanShowAnyKeyNeedEveryPermission() {
        assertThat(paths(route -> route.access() == Access.ROOT)).contains(Paths.LOG, Paths.READY, Paths.READY_STREAM, Paths.JOURNEY,
                Paths.JOURNEY_CLUSTER, Paths.LIVE, Paths.SNAPSHOT, Paths.RECORD, Paths.PROCESS_LOG, Paths.BACKUP,
                Paths.BACKUP_VERIFY, Paths.BACKUP_ACCEPT, Paths.BACKUP_TAKE_OVER, Paths.BACKUP_REVISION, Paths.BACKUP_KEYS,
                Paths.BACKUP_CHANGES, "/v3/maintenance/snapshot");
    }

    @Test
    void everyProtectedRouteIsInOneOfTheApis() {
        assertThat(protectedRoutes("/")).hasSizeGreaterThan(100).allMatch(route -> route.path().matches("/v(1|3|3beta)/.*"));
    }

    @Test
    void everyRouteOfV1NeedsAnIdentity() throws IOException {
        for (Route route : protectedRoutes("/v1/")) {
            for (String authorization : Arrays.asList(null, "abcdefghijklmnop.1", basic("root", "wrong"))) {
                RawClient.Response response = RawClient.ask(port, request(authorization, route));
                assertThat(response.status()).as(route.name()).isEqualTo(401);
                assertThat(response.header("WWW-Authenticate")).startsWith("Bearer");
                assertThat(json(response).get("code").asText()).isEqualTo("unauthenticated");
            }
        }
        assertThatOnlyPermissionsWereRead();
    }

    @Test
    void aUserWithoutRightsReachesOnlyTheRoutesOfV1ForAnyUser() throws IOException {
        for (Route route : protectedRoutes("/v1/")) {
            RawClient.Response response = RawClient.ask(port, request(guest, route));
            if (OPEN_TO_ANY_USER.contains(shortName(route.name()))) {
                assertThat(response.status()).as(route.name()).isEqualTo(200);
            } else if (route.path().equals(Paths.LOGOUT)) {
                assertThat(response.status()).as("the token is not one of the page").isEqualTo(400);
            } else if (route.path().startsWith(Paths.ETCD)) {
                assertThat(response.status()).as(route.name()).isEqualTo(403);
                assertThat(json(response).get("message").asText()).isEqualTo("etcdserver: permission denied");
            } else {
                assertThat(response.status()).as(route.name()).isEqualTo(403);
                assertThat(json(response).get("detail").asText()).matches("user \"guest\" lacks (role root|(READ|WRITE) on .*)");
            }
        }
    }

    @Test
    void everyMethodNeedsAnIdentity() throws IOException {
        for (String method : protectedMethods()) {
            assertThat(grpc(port, method, message(method))).as(method).isEqualTo(reported(method, NO_USER));
            assertThat(grpc(port, method, message(method), "token", "abcdefghijklmnop.1")).as(method)
                    .isEqualTo(reported(method, INVALID_TOKEN));
        }
        assertThatOnlyPermissionsWereRead();
    }

    @Test
    void aUserWithoutRightsReachesOnlyTheMethodsForAnyUser() throws IOException {
        for (String method : protectedMethods()) {
            Message request = method.endsWith("/Alarm") ? EtcdApi.AlarmRequest.getDefaultInstance() : message(method);
            assertThat(grpc(port, method, request, "token", guest)).as(method)
                    .isEqualTo(OPEN_TO_ANY_USER.contains(shortName(method)) ? OK : reported(method, DENIED));
        }
        assertThat(v3(guest, "maintenance/alarm", "{'action':'DEACTIVATE','alarm':'NOSPACE'}")).isEqualTo(DENIED);
        assertThat(v3(guest, "lease/timetolive", "{'ID':1,'keys':true}")).isEqualTo(DENIED);
    }

    /// Opens a port with `--client-cert-auth`, and returns a source of connections whose certificate has this common name.
    private Callable<Socket> withCertificate(String name, Path dir) throws Exception {
        TestPki pki = new TestPki(dir, "ca");
        TlsSettings settings = TestPki.settings(TlsPort.CLIENT, pki.write("server", pki.member("server", "127.0.0.1")),
                new TlsSettings.Verification(pki.caFile, true, null, List.of(), List.of(), false));
        MemberTls tls = new MemberTls(new TlsSettings.BothPorts(settings, TlsSettings.none(TlsPort.PEER)));
        int secure = server.port(ListenerRole.CLIENTS).bind("127.0.0.1", 0, new ListenerTls(tls.client(), false, false));
        server.accept();
        SocketFactory sockets = pki.context(CertificateRequest.client(name, TestPki.YEAR).issue(pki.ca)).getSocketFactory();
        return () -> sockets.createSocket("127.0.0.1", secure);
    }

    @ParameterizedTest
    @ValueSource(strings = {"alice", "never-added", ""})
    @Tag("full")
    @Tag("gate")
    void aCertificateWithoutAUserReachesOnlyTheMembersAndTheirHealth(String name, @TempDir Path dir) throws Exception {
        Callable<Socket> connect = withCertificate(name, dir);
        admin("user/delete", "{'name':'alice'}");
        // no permission protects a lease without keys
        assertThat(as(root, "DELETE /v1/kv/a").status()).isEqualTo(200);
        Set<String> open = Set.of("members", "MemberList", "Status", "Alarm");

        for (Route route : protectedRoutes("/v1/")) {
            try (RawClient client = new RawClient(connect.call()).send(request(null, route))) {
                assertThat(client.response().status()).as(route.path())
                        .isEqualTo(open.contains(shortName(route.name())) ? 200 : name.isEmpty() ? 401 : 403);
            }
        }
        for (String method : protectedMethods()) {
            boolean needsRoot = requests.services.methods().get(method).access() == Access.ROOT || method.contains(".Auth/");
            String refusal = !needsRoot ? DENIED : name.isEmpty() ? NO_USER : "9 etcdserver: user name not found";
            assertThat(grpc(connect.call(), method, message(method))).as(method)
                    .isEqualTo(open.contains(shortName(method)) ? OK : reported(method, refusal));
        }
        try (WatchCall watch = new WatchCall(connect.call())) {
            assertThat(watch.create("app/a", "").getCancelReason()).endsWith(DENIED.substring(2));
        }
    }

    @Test
    void aMemberThatCannotCatchUpDoesNotDenyAUserThatItMayNotKnowYet(@TempDir Path dir) throws Exception {
        requests.readFailure = Failure.notApplied(ErrorCode.NO_LEADER, "no leader");
        String method = "/etcdserverpb.Lease/LeaseGrant";
        assertThat(grpc(withCertificate("just-added", dir).call(), method, message(method)))
                .isEqualTo("14 etcdserver: request timed out");
    }

    @Test
    void duringAnElectionAMemberCatchesUpBeforeItDeniesTheRoleRoot() throws IOException {
        requests.leader = 0;
        requests.isElecting = true;
        requests.calls.clear();
        assertThat(as(alice, "GET /v1/log").status()).isEqualTo(403);
        assertThat(requests.calls).contains("read false");
    }

    @Test
    void theTokenOfADeletedUserReachesNothing() throws IOException {
        admin("user/delete", "{'name':'alice'}");
        for (Route route : protectedRoutes("/v1/")) {
            assertThat(RawClient.ask(port, request(alice, route)).status()).as(route.name()).isEqualTo(401);
        }
        for (String method : protectedMethods()) {
            assertThat(grpc(port, method, message(method), "token", alice)).as(method).isEqualTo(reported(method, INVALID_TOKEN));
        }
    }

    @Test
    void theOpenStreamsOfACertificateEndWithItsUser(@TempDir Path dir) throws Exception {
        Callable<Socket> connect = withCertificate("alice", dir);
        admin("user/grant", "{'user':'alice','role':'root'}");
        assertThat(as(root, "DELETE /v1/kv/a").status()).isEqualTo(200);
        assertThat(v3(root, "election/campaign", "{'name':'YQ=='}")).isEqualTo(OK);
        String keepAlive = "/etcdserverpb.Lease/LeaseKeepAlive";
        try (WatchCall watch = new WatchCall(connect.call());
                RawHttp2Client renewals = open(connect.call(), keepAlive, 0);
                RawHttp2Client observer = open(connect.call(), "/v3electionpb.Election/Observe", END_STREAM);
                RawClient changes = new RawClient(connect.call()).send(request(null, "GET /v1/watch?key=b", ""));
                RawClient readys = new RawClient(connect.call()).send(request(null, "GET /v1/ready/stream", ""))) {
            assertThat(watch.create("a/", "a0").getCanceled()).isFalse();
            assertThat(List.of(changes.response().status(), readys.response().status())).containsOnly(200);
            changes.chunk();
            renewals.await(DATA);
            observer.await(DATA);
            try (RawHttp2Client lock = open(connect.call(), "/v3lockpb.Lock/Lock", END_STREAM)) {
                assertThat(watch.next().getEventsCount()).isOne();
                admin("user/delete", "{'name':'alice'}");
                assertThat(status(lock.end(1))).endsWith(DENIED.substring(2));
            }
            assertThat(watch.next().getCancelReason()).endsWith(DENIED.substring(2));
            assertThat(status(renewals.send(frame(DATA, 0, 1, framed(message(keepAlive)))).end(1))).isEqualTo(DENIED);
            assertThat(status(observer.end(1))).isEqualTo(OK);
            assertThat(changes.rest()).endsWith("0\r\n\r\n");
            assertThat(readys.rest()).doesNotContain("Ready");
        }
    }

    private RawHttp2Client open(Socket socket, String method, int flags) throws IOException {
        return new RawHttp2Client(socket).send(frame(HEADERS, END_HEADERS, 1, RawHttp2Client.call(method)))
                .send(frame(DATA, flags, 1, framed(message(method))));
    }

    @Test
    void theGatewayRefusesLikeGrpc() throws IOException {
        for (Route route : protectedRoutes("/v3")) {
            String method = "/" + route.name();
            for (String token : Arrays.asList(null, guest)) {
                String status = token == null ? NO_USER : OPEN_TO_ANY_USER.contains(shortName(method)) ? OK : DENIED;
                try (RawClient client = new RawClient(port).send(request(token, "POST " + route.path(), body(method)))) {
                    if (method.endsWith("/Watch")) {
                        client.response();
                        assertThat(client.chunk()).contains("\"canceled\":true", status.substring(2));
                    } else if (reported(method, status).equals(OK)) {
                        RawClient.Response response = client.wholeResponse();
                        assertThat(response.status()).as(route.path()).isEqualTo(200);
                        assertThat(response.body().isEmpty()).as(route.path()).isEqualTo(method.endsWith("/Observe"));
                    } else {
                        assertThat(client.wholeResponse().body()).as(route.path()).contains(status.substring(2),
                                "\"code\":" + reported(method, status).charAt(0));
                    }
                }
            }
        }
    }

    @Test
    void aMetricsListenerServesNoProtectedRouteOrMethodEvenToRoot() throws IOException {
        int metrics = server.port(ListenerRole.METRICS).bind("127.0.0.1", 0, null);
        server.accept();

        for (Route route : protectedRoutes("/")) {
            assertThat(RawClient.ask(metrics, request(root, route)).status()).as(route.path()).isEqualTo(404);
        }
        for (String method : requests.services.methods().keySet()) {
            assertThat(grpc(metrics, method, EtcdApi.AuthStatusRequest.getDefaultInstance(), "token", root)).as(method).startsWith("12 ");
        }
        assertThat(requests.calls).isEmpty();
    }

    @Test
    void thePeerPortServesNothingWithoutAForwardedUserWhoMayDoIt() throws IOException {
        int peers = server.port(ListenerRole.PEERS).bind("127.0.0.1", 0, null);
        server.accept();
        String forwardedGuest = "CERTIFICATE 0 " + base64("guest");

        for (Route route : protectedRoutes("/")) {
            boolean isServed = route.listeners().contains(ListenerRole.PEERS);
            if (!isServed) {
                assertThat(RawClient.ask(peers, request(root, route)).status()).as(route.path()).isIn(404, 405);
                continue;
            }
            assertThat(RawClient.ask(peers, request(root, route)).status()).as(route.path()).isEqualTo(401);
            assertThat(RawClient.ask(peers, withHeader(request(null, route), "raftd-caller-user", forwardedGuest)).status())
                    .as(route.path())
                    .isEqualTo(OPEN_TO_ANY_USER.contains(route.name()) ? 200 : 403);
        }
        for (String method : protectedMethods()) {
            boolean isServed = requests.services.methods().get(method).isForwarded();
            assertThat(grpc(peers, method, message(method), "token", root)).as(method).startsWith(isServed ? NO_USER : "12 ");
            assertThat(grpc(peers, method, message(method), "raftd-caller-user", forwardedGuest)).as(method)
                    .startsWith(!isServed ? "12 " : OPEN_TO_ANY_USER.contains(shortName(method)) ? OK : DENIED);
        }
    }

    @Test
    void aMetricsListenerServesOnlyMetricsAndHealth() throws IOException {
        int metrics = server.port(ListenerRole.METRICS).bind("127.0.0.1", 0, null);
        server.accept();
        assertThat(paths(route -> route.listeners().contains(ListenerRole.METRICS)))
                .allMatch(path -> path.matches("/(metrics|health|livez|readyz)(/.*)?"));
        for (String path : List.of("/metrics", "/health", "/livez", "/readyz")) {
            assertThat(RawClient.ask(metrics, RawClient.request("GET " + path, "")).status()).as(path).isEqualTo(200);
        }
        for (String request : List.of("DELETE /v1/kv/a", "GET /v1/snapshot", "POST /v3/kv/range", "GET /", "GET /version")) {
            assertThat(RawClient.ask(metrics, RawClient.request(request, "")).body()).contains("this address serves only /metrics");
        }
        assertThat(grpcStatus(metrics, "/etcdserverpb.KV/Range")).isEqualTo(12);
    }

    @Test
    void thePeerPortServesOnlyTheForwardedCalls() {
        assertThat(server.routes()).filteredOn(route -> route.listeners().contains(ListenerRole.PEERS)).extracting(Route::name)
                .containsExactlyInAnyOrder("lease", "lease_keep_alive", "member_add", "member_remove", "member_promote", "member_replace",
                        "transfer", "limit_set", "why", "clients", "authors", "journey", "incidents", "live_frames", "follow_promote",
                        "follow_forward", "follow_switch", "follow_finish", "backup_clear_alarm");
        assertThat(requests.services.methods().keySet()).filteredOn(path -> requests.services.methods().get(path).isForwarded())
                .extracting(path -> path.substring(path.lastIndexOf('/') + 1))
                .containsExactlyInAnyOrder("LeaseKeepAlive", "LeaseTimeToLive", "MemberAdd", "MemberRemove", "MemberPromote",
                        "MemberUpdate");
    }

    @Test
    void theLeaderSeesTheUserOfARenewal() throws IOException {
        FakeRequests follower = new FakeRequests();
        follower.copyUsersOf(requests);
        follower.connect(requests);
        try (ClientServer other = follower.port(2)) {
            int followerPort = FakeRequests.start(other);
            Message keepAlive = EtcdApi.LeaseKeepAliveRequest.newBuilder().setID(1).build();
            String token = json(RawClient.ask(followerPort,
                    request(null, "POST /v3/auth/authenticate", "{'name':'root','password':'root-secret'}"))).get("token").asText();

            // the follower finds the reason for a refusal in its own store
            RawClient.ask(followerPort, request(token, "POST /v3/lease/grant", "{'ID':1,'TTL':60}"));
            RawClient.ask(followerPort, request(token, "POST /v3/kv/put", "{'key':'YQ==','lease':1}"));

            assertThat(RawClient.ask(followerPort, request(basic("guest", "guest-secret"), "POST /v1/leases/1/keep-alive", "")).body())
                    .contains("user \\\"guest\\\" lacks WRITE on every key of lease 1");
            assertThat(grpc(followerPort, "/etcdserverpb.Lease/LeaseKeepAlive", keepAlive)).isEqualTo(NO_USER);
            assertThat(grpc(followerPort, "/etcdserverpb.Lease/LeaseKeepAlive", keepAlive, "token", "x")).isEqualTo(INVALID_TOKEN);
            assertThat(requests.calls).isEmpty();
            assertThat(grpc(followerPort, "/etcdserverpb.Lease/LeaseKeepAlive", keepAlive, "token", token)).isEqualTo(OK);
            assertThat(requests.calls).containsExactly("lease 1");
        }
    }

    @Test
    void theLeaderSeesTheUserOfACallOnItsPeerPort() throws IOException {
        FakeRequests follower = new FakeRequests();
        follower.copyUsersOf(requests);
        try (TestPeer leader = new TestPeer(1, server); ClientServer other = follower.port(2)) {
            follower.leaderUrl = leader.url();
            int followerPort = FakeRequests.start(other);

            assertThat(RawClient.ask(followerPort, request(basic("guest", "guest-secret"), "GET /v1/leases/1", "")).body())
                    .contains("user \\\"guest\\\" lacks");
            assertThat(RawClient.ask(followerPort, request(basic("root", "root-secret"), "GET /v1/leases/1", "")).status()).isEqualTo(200);
        }
    }

    @Test
    void aClientCannotNameAnotherCaller() throws IOException {
        String[] headers = {Paths.FORWARDED_BY.toLowerCase(Locale.ROOT), "2", "raftd-caller-address", "192.0.2.1:1", "raftd-caller-user",
                "CERTIFICATE 0 " + base64("root")};
        Map<String, String> byName = Map.of(headers[0], headers[1], headers[2], headers[3], headers[4], headers[5]);

        assertThat(range(headers)).isEqualTo(NO_USER);
        assertThat(RawClient
                .ask(port, withHeader(withHeader(request(null, "GET /v1/kv/a", ""), headers[0], headers[1]), headers[4], headers[5]))
                .status()).isEqualTo(401);
        assertThat(new Caller("127.0.0.1:5", ListenerRole.CLIENTS, false, Credential.ABSENT).forRequest(byName::get, Credential.ABSENT))
                .isEqualTo(new Caller("127.0.0.1:5", ListenerRole.CLIENTS, true, Credential.ABSENT));
    }

    @Test
    void aPeerNamesTheCallerAndNeverActsAsItsOwnCertificate() {
        Caller peer = new Caller("127.0.0.1:5", ListenerRole.PEERS, true, Credential.ABSENT);

        assertThat(peer.forRequest(Map.of("raftd-caller-address", "192.0.2.1:1")::get, Credential.ofAuthorization(null, "root")))
                .isEqualTo(new Caller("192.0.2.1:1", ListenerRole.PEERS, true, Credential.ABSENT));
    }
}
