package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.FollowStatus;
import dev.raftd.server.access.auth.SimpleTokens;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.store.kv.AuthCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Users, roles and simple tokens, as clients see them.
@Timeout(120)
final class UsersTest extends UsersServerTest {
    private static final String DENIED_WATCH = "rpc error: code = PermissionDenied desc = etcdserver: permission denied";
    private static final String LOGIN_FAILED = "3 etcdserver: authentication failed, invalid user ID or password";
    private static final String INVALID_CHANGE = "3 etcdserver: invalid auth management";

    private static String key(String key) {
        return "'key':'" + base64(key) + "'";
    }

    private int put(String authorization, String key) throws IOException {
        return as(authorization, "PUT /v1/kv/" + key, "{'value':'v'}").status();
    }

    private String authenticate(String user, String password) throws IOException {
        return v3(null, "auth/authenticate", "{'name':'" + user + "','password':'" + password + "'}");
    }

    @Test
    void theAuthServiceHasEtcdsErrors() throws IOException {
        String table = """
                user/add      | {}                             | 3 etcdserver: user name is empty                      | invalid_argument
                user/add      | {'name':'alice'}               | 9 etcdserver: user name already exists                | user_exists
                user/add      | {'name':'b','password':'LONG'} | 2 bcrypt: password length exceeds 72 bytes            | invalid_argument
                user/get      | {'name':'b'}                   | 9 etcdserver: user name not found                     | user_not_found
                user/changepw | {'name':'b','password':'p'}    | 9 etcdserver: user name not found                     | user_not_found
                user/delete   | {'name':'root'}                | 3 etcdserver: invalid auth management                 | auth_change_refused
                user/grant    | {'user':'alice','role':'r'}    | 9 etcdserver: role name not found                     | role_not_found
                user/revoke   | {'name':'guest','role':'app'}  | 9 etcdserver: role is not granted to the user         | auth_change_refused
                role/add      | {}                             | 3 etcdserver: role name is empty                      | invalid_argument
                role/add      | {'name':'app'}                 | 9 etcdserver: role name already exists                | role_exists
                role/get      | {'role':'root'}                | 9 etcdserver: role name not found                     | role_not_found
                role/grant    | {'name':'app'}                 | 3 etcdserver: permission not given                    | invalid_argument
                role/revoke   | {'role':'app','key':'YQ=='}    | 9 etcdserver: permission is not granted to the role   | auth_change_refused
                """;
        for (String row : table.replace("LONG", "x".repeat(73)).lines().toList()) {
            String[] cells = row.split(" *\\| *", -1);
            assertThat(v3(root, "auth/" + cells[0], cells[1])).as(row).isEqualTo(cells[2]);
            assertThat(json(as(root, "POST /v1/auth/" + cells[0], cells[1])).get("code").asText()).as(row).isEqualTo(cells[3]);
        }
    }

    @Test
    void aPermissionNeedsAKnownTypeAndARangeThatIsNotEmpty() throws IOException {
        for (String permission : List.of("{}", "{'key':'Yg==','range_end':'YQ=='}", "{'key':'YQ==','range_end':'YQ=='}",
                "{'permType':7,'key':'YQ=='}")) {
            assertThat(v3(root, "auth/role/grant", "{'name':'app','perm':" + permission + "}")).as(permission).isEqualTo(INVALID_CHANGE);
        }
    }

    @Test
    void enablingNeedsRootWithItsRole() throws IOException {
        admin("disable", "{}");
        assertThat(authenticate("root", "root-secret")).isEqualTo("9 etcdserver: authentication is not enabled");
        admin("user/revoke", "{'name':'root','role':'root'}");
        assertThat(v3(null, "auth/enable", "{}")).isEqualTo("9 etcdserver: root user does not have root role");
        admin("user/delete", "{'name':'root'}");
        assertThat(v3(null, "auth/enable", "{}")).isEqualTo("9 etcdserver: root user does not exist");
    }

    @Test
    void aUserReadsOnlyItsOwnRolesAndTheirPermissions() throws IOException {
        admin("role/add", "{'name':'root'}");

        assertThat(json(as(alice, "POST /v3/auth/user/get", "{'name':'alice'}")).get("roles")).hasToString("[\"app\"]");
        assertThat(json(as(alice, "POST /v3/auth/role/get", "{'role':'app'}")).get("perm"))
                .hasToString("[{\"permType\":\"READWRITE\",\"key\":\"YXBwLw==\",\"range_end\":\"YXBwMA==\"}]");
        assertThat(v3(alice, "auth/user/get", "{'name':'guest'}")).isEqualTo(DENIED);
        assertThat(v3(alice, "auth/role/get", "{'role':'root'}")).isEqualTo(DENIED);
        assertThat(v3(alice, "auth/user/changepw", "{'name':'alice','password':'p'}")).isEqualTo(DENIED);
        assertThat(admin("role/get", "{'role':'root'}").get("perm")).hasToString("[{\"permType\":\"READWRITE\",\"range_end\":\"AA==\"}]");
        assertThat(admin("user/list", "{}").get("users")).hasToString("[\"alice\",\"guest\",\"root\"]");
        assertThat(requests.openViews()).isZero();
    }

    @Test
    void passwordsCanBeEmptyLongHashedOrAbsent() throws IOException {
        String longest = "x".repeat(72);
        // what crypt(3) returns for the password U*U
        String hashed = base64("$2a$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW");
        admin("user/add", "{'name':'empty'}");
        admin("user/add", "{'name':'long','password':'" + longest + "'}");
        admin("user/add", "{'name':'hashed','hashedPassword':'" + hashed + "'}");
        admin("user/add", "{'name':'none','password':'p','options':{'no_password':true}}");
        admin("user/changepw", "{'name':'guest'}");

        assertThat(List.of(authenticate("empty", ""), authenticate("long", longest + "y"), authenticate("hashed", "U*U"))).containsOnly(OK);
        assertThat(List.of(authenticate("empty", "x"), authenticate("long", longest.substring(1)), authenticate("hashed", ""),
                authenticate("guest", ""), authenticate("unknown", ""))).containsOnly(LOGIN_FAILED);
        assertThat(authenticate("none", "p")).isEqualTo("2 auth: authentication failed, password was given for no password user");
    }

    @Test
    void v1RejectsAMisspelledFieldWithoutQuotingThePassword() throws IOException {
        RawClient.Response response = as(root, "POST /v1/auth/user/add", "{'name':'b','pasword':'hunter2'}");

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body()).contains("hashedPassword").doesNotContain("hunter2");
    }

    @Test
    void aPrefixOpensNothingBesideIt() throws IOException {
        assertThat(put(alice, "app/x")).isEqualTo(200);
        assertThat(as(alice, "GET /v1/kv?prefix=app/").status()).isEqualTo(200);

        for (String key : List.of("application/x", "app", "app0", "app.")) {
            assertThat(json(as(alice, "PUT /v1/kv/" + key, "{'value':'v'}")).get("detail").asText())
                    .isEqualTo("user \"alice\" lacks WRITE on key \"" + key + "\"");
            assertThat(v3(alice, "kv/range", "{" + key(key) + "}")).isEqualTo(DENIED);
        }
        for (String request : List.of("GET /v1/kv?prefix=app", "GET /v1/kv?prefix=app&count", "DELETE /v1/kv?prefix=app",
                "GET /v1/watch?prefix=app",
                "GET /v1/history?key=application/x")) {
            assertThat(as(alice, request).status()).as(request).isEqualTo(403);
        }
    }

    @Test
    void aTransactionIsRefusedForAKeyAtAnyDepthInEitherBranch() throws IOException {
        for (String operation : List.of("request_put", "request_range", "request_delete_range")) {
            for (String branch : List.of("success", "failure")) {
                String nested = "{'" + operation + "':{" + key("secret") + "}}";
                for (int depth = 0; depth < 3; depth++) {
                    String transaction = "{'" + branch + "':[{'request_put':{" + key("app/" + depth) + "}}," + nested + "]}";
                    assertThat(v3(alice, "kv/txn", transaction)).as(transaction).isEqualTo(DENIED);
                    nested = "{'request_txn':" + transaction + "}";
                }
            }
        }
        assertThat(json(as(root, "GET /v1/kv?prefix=app/&count")).get("count").asInt()).isZero();
        assertThat(v3(null, "kv/txn", "{}")).as("an empty transaction needs no user").isEqualTo(OK);
    }

    @Test
    void aPutNeedsReadForThePreviousValueAndWriteOnTheKeysOfItsLease() throws IOException {
        grant("WRITE", "drop", "");
        v3(root, "lease/grant", "{'ID':1,'TTL':60}");
        v3(root, "kv/put", "{" + key("secret") + ",'lease':1}");

        assertThat(v3(alice, "kv/txn", "{'success':[{'request_put':{" + key("drop") + "}}]}")).isEqualTo(OK);
        for (String more : List.of("'prev_kv':true", "'lease':1")) {
            assertThat(v3(alice, "kv/txn", "{'success':[{'request_put':{" + key("drop") + "," + more + "}}]}")).isEqualTo(DENIED);
        }
        assertThat(as(alice, "PUT /v1/kv/drop?lease=1", "{'value':'v'}").body()).contains("permission_denied").doesNotContain("secret");
        assertThat(as(alice, "PUT /v1/kv/drop?ifRevision=1", "{'value':'v'}").status()).isEqualTo(403);
    }

    @Test
    void aLockNeedsItsPrefix() throws IOException {
        assertThat(v3(alice, "lock/lock", "{'name':'" + base64("app") + "'}")).isEqualTo(OK);
        assertThat(v3(alice, "lock/lock", "{'name':'" + base64("application") + "'}")).isEqualTo("2 etcdserver: permission denied");
    }

    @Test
    void aWaitingLockEndsWhenItsUserLosesThePrefix() throws IOException {
        String lock = "{'name':'" + base64("app") + "'}";
        assertThat(v3(root, "lock/lock", lock)).isEqualTo(OK);
        try (WatchCall queue = new WatchCall("token", root)) {
            queue.create("app/", "app0");
            try (RawClient waiting = new RawClient(port).send(request(alice, "POST /v3/lock/lock", lock))) {
                assertThat(queue.next().getEventsCount()).isOne();
                admin("user/revoke", "{'name':'alice','role':'app'}");
                assertThat(waiting.wholeResponse().body()).contains("etcdserver: permission denied");
            }
        }
    }

    @Test
    void aTokenIsAcceptedInEitherHeader() throws IOException {
        assertThat(alice).matches("[a-zA-Z]{16}\\.[0-9]+");
        assertThat(List.of(range("token", alice), range("authorization", alice), range("authorization", "Bearer " + alice),
                range("token", alice, "authorization", guest))).containsOnly(OK);
        assertThat(put("Bearer " + alice, "app/a")).isEqualTo(200);
    }

    @Test
    void everyWrongTokenIsInvalid() throws IOException {
        String letters = alice.substring(0, 17);
        for (String token : List.of("", ".", "Bearer", letters, letters + "0", letters + "-1", letters + "+" + alice.substring(17),
                letters + root.substring(17), letters + Long.MAX_VALUE, letters + "9".repeat(30), alice + ".1", "x" + alice,
                "a".repeat(16) + alice.substring(16),
                "a.b.c", "\u00ff".repeat(16) + ".1", "x".repeat(5_000))) {
            assertThat(range("token", token)).as(token).isEqualTo(INVALID_TOKEN);
            assertThat(v3(token, "auth/user/list", "{}")).as(token).isEqualTo(INVALID_TOKEN);
            assertThat(as(token, "GET /v1/status").status()).as(token).isEqualTo(401);
        }
        assertThat(range("authorization", basic("alice", "alice-secret"))).isEqualTo(INVALID_TOKEN);
        assertThat(v3(basic("alice", "alice-secret"), "kv/range", "{" + key("app/a") + "}")).isEqualTo(INVALID_TOKEN);
        assertThat(v3("wrong", "auth/authenticate", "{'name':'alice','password':'alice-secret'}")).isEqualTo(OK);
    }

    @Test
    void aTokenFromAnEntryThatIsNotAppliedYetWaitsForOneRead() throws Exception {
        long index = Long.parseLong(guest.substring(17)) + 1;
        String secret = SimpleTokens.newSecret();
        requests.delaysResponses = true;
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            client.send(RawHttp2Client.join(
                    RawHttp2Client.frame(RawHttp2Client.HEADERS, RawHttp2Client.END_HEADERS, 1,
                            RawHttp2Client.call("/etcdserverpb.Lease/LeaseGrant", "token", SimpleTokens.token(secret, index))),
                    RawHttp2Client.frame(RawHttp2Client.DATA, RawHttp2Client.END_STREAM, 1,
                            framed(EtcdApi.LeaseGrantRequest.newBuilder().setTTL(5).build()))));
            Runnable read = requests.delayed.take();
            requests.delaysResponses = false;
            requests.write(new AuthCommand.Login("alice", requests.auth().revision(), SimpleTokens.hash(secret)), null, _ -> {});
            read.run();

            assertThat(status(client.end(1))).isEqualTo(OK);
        }
    }

    @Test
    void aNewPasswordOrADeletionEndsTokensAndRememberedPasswords() throws IOException {
        assertThat(put(basic("alice", "alice-secret"), "app/a")).isEqualTo(200);
        admin("role/add", "{'name':'other'}");
        assertThat(range("token", alice)).isEqualTo(OK);

        admin("user/changepw", "{'name':'alice','password':'new:one'}");
        admin("user/delete", "{'name':'guest'}");
        admin("user/add", "{'name':'guest','password':'guest-secret'}");

        assertThat(List.of(range("token", alice), range("token", guest))).containsOnly(INVALID_TOKEN);
        assertThat(put(basic("alice", "alice-secret"), "app/a")).isEqualTo(401);
        assertThat(put(basic("alice", "new:one"), "app/a")).isEqualTo(200);
    }

    @Test
    void callsAndWatchesContinueWhenAuthenticationIsDisabled() throws IOException {
        try (WatchCall call = new WatchCall("token", alice)) {
            call.create("app/a", "");
            admin("disable", "{}");

            assertThat(call.create("secret", "").getCanceled()).isFalse();
            assertThat(put(alice, "app/a")).isEqualTo(200);
            assertThat(call.next().getEventsCount()).isOne();
            assertThat(List.of(range("token", alice), range("token", "wrong"), range())).containsOnly(OK);
        }
        admin("enable", "{}");
        assertThat(range("token", alice)).isEqualTo(INVALID_TOKEN);
    }

    @Test
    void statusAndWhyWorkWithAPasswordWhileThereIsNoQuorum() throws IOException {
        requests.leader = 0;
        requests.readFailure = Failure.notApplied(ErrorCode.NO_LEADER, "no leader");
        requests.calls.clear();

        for (String path : List.of("/v1/status", "/v1/why", "/v1/members", "/v1/incidents")) {
            assertThat(as(basic("guest", "guest-secret"), "GET " + path).status()).as(path).isEqualTo(200);
            for (String wrong : List.of(basic("guest", "wrong"), basic("unknown", ""), "Basic !", "Basic " + base64("guest"))) {
                assertThat(as(wrong, "GET " + path).status()).as(wrong).isEqualTo(401);
            }
        }
        assertThat(requests.calls).noneMatch(call -> call.startsWith("write"));
    }

    @Test
    void onlyRootSeesTheKeysOfTheSlowestWatch() throws IOException {
        requests.slowestWatchKeys = "secret*";

        for (String path : List.of("/v1/status", "/v1/why")) {
            String complete = as(root, "GET " + path).body();
            assertThat(complete).contains("secret*");
            String hidden = complete.replace("secret*", "").replace("\"partial\":false", "\"partial\":true");
            assertThat(withoutPeriods(as(guest, "GET " + path).body())).isEqualTo(withoutPeriods(hidden));
        }
    }

    @Test
    void onlyRootSeesTheKeysThatAFencedSourceHasChanged() throws IOException {
        FollowStatus.SourceStatus source = new FollowStatus.SourceStatus(List.of("http://a:1"), "1", null, 3, 0);
        requests.follow = new FollowStatus(FollowStatus.SWITCHED, source, true, 2, 0, 0, null, false, null, List.of(),
                new FollowStatus.SwitchStatus(5, FollowStatus.SwitchStatus.DONE, "", "1", 2, 40, 3, "secret", null), null, List.of());

        for (String path : List.of("/v1/status", "/v1/why", "/v1/overview")) {
            assertThat(as(root, "GET " + path).body()).as(path).contains("\"strayKeys\":\"secret\"");
            assertThat(as(guest, "GET " + path).body()).as(path).contains("\"strayRevision\":3").doesNotContain("secret");
        }
        assertThat(as(root, "GET /v1/why?keys=false").body()).contains("\"strayRevision\":3").doesNotContain("secret");
    }

    /// The member may still count the connection of the previous request.
    private static String withoutPeriods(String evidence) {
        return evidence.replaceAll("\"(coveredMillis|used|connections)\":[0-9]+", "");
    }

    @Test
    void aRepeatedWriteNeverReturnsAnotherUsersResult() throws IOException {
        put(root, "secret");
        String read = "{'then':[{'get':'secret'},{'put':'app/a','value':'v'}]}";
        String session = json(as(root, "POST /v1/sessions")).get("session") + "/1";
        assertThat(RawClient.ask(port, withHeader(request(root, "POST /v1/txn", read), "Raftd-Session", session)).status()).isEqualTo(200);

        assertThat(RawClient.ask(port, withHeader(request(alice, "POST /v1/txn", read), "Raftd-Session", session)).status()).isEqualTo(403);
        assertThat(RawClient.ask(port, withHeader(request(alice, "PUT /v1/kv/app/a", "{'value':'v'}"), "Raftd-Session", session)).body())
                .contains("session_expired");

        List<Long> revisions = new ArrayList<>();
        for (String user : List.of(root, alice, root, alice)) {
            revisions.add(json(RawClient.ask(port, withHeader(request(user, "PUT /v1/kv/app/a", "{'value':'v'}"), "Idempotency-Key", "k")))
                    .get("revision").asLong());
        }
        long first = revisions.getFirst();
        assertThat(revisions).containsExactly(first, first + 1, first, first + 1);
    }

    @Test
    void aWriteThatCrossesAChangeOfRolesIsDecidedByTheNewRoles() throws IOException {
        requests.beforeNextWrite = new AuthCommand.AddRole("other");
        assertThat(v3(alice, "kv/put", "{" + key("app/a") + "}")).isEqualTo(OK);

        requests.beforeNextWrite = new AuthCommand.RevokeRole("alice", "app");
        assertThat(v3(alice, "kv/put", "{" + key("app/b") + "}")).isEqualTo(DENIED);
        assertThat(as(root, "GET /v1/kv/app/b").status()).isEqualTo(404);
    }

    @Test
    void aRefusedWatchLeavesItsStreamOpen() throws IOException {
        grant("READ", "one", "");
        try (WatchCall call = new WatchCall("token", alice);
                WatchCall anonymous = new WatchCall();
                WatchCall wrong = new WatchCall("token", "x")) {
            EtcdApi.WatchResponse refused = call.create("one", "\0");

            assertThat(List.of(refused.getCreated(), refused.getCanceled(), refused.getWatchId(), refused.getCancelReason()))
                    .isEqualTo(List.of(true, true, -1L, DENIED_WATCH));
            assertThat(call.create("one", "").getCanceled()).isFalse();
            assertThat(anonymous.create("one", "").getCancelReason())
                    .isEqualTo("rpc error: code = InvalidArgument desc = etcdserver: user name is empty");
            assertThat(wrong.create("one", "").getCancelReason())
                    .isEqualTo("rpc error: code = Unauthenticated desc = etcdserver: invalid auth token");
        }
    }

    @Test
    void aWatchIsCancelledWhenItsUserLosesReadOrIsDeleted() throws IOException {
        grant("READ", "one", "");
        try (WatchCall call = new WatchCall("token", alice)) {
            long lost = call.create("one", "").getWatchId();
            long kept = call.create("app/a", "").getWatchId();

            admin("role/revoke", "{'role':'app'," + key("one") + "}");
            put(root, "one");
            EtcdApi.WatchResponse cancelled = call.next();
            assertThat(List.of(cancelled.getWatchId(), cancelled.getCanceled(), cancelled.getCancelReason()))
                    .isEqualTo(List.of(lost, true, DENIED_WATCH));

            admin("user/changepw", "{'name':'alice','password':'new'}");
            put(root, "app/a");
            assertThat(call.next().getEvents(0).getKv().getKey().toStringUtf8()).isEqualTo("app/a");
            assertThat(call.create("app/b", "").getCancelReason()).endsWith("invalid auth token");

            admin("user/delete", "{'name':'alice'}");
            cancelled = call.next();
            assertThat(List.of(cancelled.getWatchId(), cancelled.getCancelReason())).isEqualTo(List.of(kept, DENIED_WATCH));
        }
    }

    @Test
    void aChangeAfterTheRevocationIsNotReportedEvenIfBothArriveTogether() throws Exception {
        try (WatchCall call = new WatchCall("token", alice)) {
            call.create("app/a", "");
            Semaphore blocked = new Semaphore(0);
            requests.watches.execute(blocked::acquireUninterruptibly);
            // schedules the report of changes before the check of the permits
            put(root, "other");
            admin("user/revoke", "{'name':'alice','role':'app'}");
            put(root, "app/a");
            blocked.release();

            assertThat(call.next().getCancelReason()).isEqualTo(DENIED_WATCH);
        }
    }

    @Test
    void streamsOfV1EndWithTheirPermission() throws IOException {
        admin("user/grant", "{'user':'guest','role':'root'}");
        try (RawClient watch = new RawClient(port).send(request(alice, "GET /v1/watch?prefix=app/", ""));
                RawClient readys = new RawClient(port).send(request(guest, "GET /v1/ready/stream", ""))) {
            assertThat(List.of(watch.response().status(), readys.response().status())).containsOnly(200);
            watch.chunk();

            admin("role/delete", "{'role':'app'}");
            admin("user/revoke", "{'name':'guest','role':'root'}");
            put(root, "app/a");

            assertThat(watch.rest()).isEqualTo("0\r\n\r\n");
            assertThat(readys.rest()).doesNotContain("Ready");
        }
    }

    @Test
    void onlyTheMembersPagesMayLogInAndSendAToken() throws IOException {
        String login = request(null, "POST /v1/auth/authenticate", "{'name':'alice','password':'alice-secret'}");
        String preflight = request(null, "OPTIONS /v1/live", "");

        for (String request : List.of(login, preflight)) {
            assertThat(RawClient.ask(port, withHeader(request, "Origin", "http://127.0.0.1:2379")).status()).isEqualTo(200);
            assertThat(RawClient.ask(port, withHeader(request, "Origin", "http://other.example")).status()).isEqualTo(403);
        }
        assertThat(RawClient.ask(port, withHeader(request(root, "POST /v1/auth/disable", "{}"), "Origin", "http://127.0.0.1:2379")).body())
                .contains("origin_refused");
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void aFloodOfWrongPasswordsIsRefusedWhileOthersAreServed() throws IOException {
        int logins = 2_000;
        // with this cost, the logins arrive much faster than they can be verified
        admin("user/add", "{'name':'target','hashedPassword':'" + base64("$2a$09$" + "C".repeat(21) + "." + "C".repeat(31)) + "'}");
        byte[] wrong = framed(EtcdApi.AuthenticateRequest.newBuilder().setName("target").setPassword("wrong").build());
        Map<String, Integer> results = new TreeMap<>();

        try (RawHttp2Client flood = new RawHttp2Client(port)) {
            for (int stream = 1; stream < 2 * logins; stream += 2) {
                flood.send(RawHttp2Client.join(
                        RawHttp2Client.frame(RawHttp2Client.HEADERS, RawHttp2Client.END_HEADERS, stream,
                                RawHttp2Client.call("/etcdserverpb.Auth/Authenticate")),
                        RawHttp2Client.frame(RawHttp2Client.DATA, RawHttp2Client.END_STREAM, stream, wrong)));
            }
            assertThat(put(alice, "app/a")).isEqualTo(200);
            assertThat(authenticate("alice", "alice-secret")).isEqualTo(OK);
            for (int i = 0; i < logins; i++) {
                results.merge(status(flood.await(RawHttp2Client.HEADERS)), 1, Integer::sum);
            }
        }
        assertThat(results).containsOnlyKeys(LOGIN_FAILED, "8 etcdserver: too many requests");
    }

    @Test
    void aHugeLoginIsRefusedBeforeItWaits() throws IOException {
        assertThat(authenticate("root", "x".repeat(100_000))).contains("too large");
    }

    /// Its store may be from before `auth enable`.
    @Test
    void aJoiningMemberShowsNoKeysUntilItHasCaughtUp() throws IOException {
        admin("disable", "{}");
        requests.joining = true;
        requests.readFailure = Failure.notApplied(ErrorCode.NO_LEADER, "no leader");
        for (String route : List.of("GET /v1/kv?serializable=true", "GET /v1/log", "GET /v1/snapshot")) {
            assertThat(as(null, route, "").status()).as(route).isEqualTo(503);
        }
        assertThat(v3(null, "kv/range", "{'serializable':true," + key("a") + "}")).isNotEqualTo(OK);
        assertThat(as(null, "GET /v1/status", "").status()).isEqualTo(200);
        requests.readFailure = null;
        assertThat(as(null, "GET /v1/kv?serializable=true", "").status()).isEqualTo(200);
    }
}
