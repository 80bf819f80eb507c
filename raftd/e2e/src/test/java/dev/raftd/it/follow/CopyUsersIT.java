package dev.raftd.it.follow;

import static dev.raftd.it.follow.StoreProcess.bytes;
import static dev.raftd.it.follow.StoreProcess.keyOf;
import static dev.raftd.it.follow.StoreProcess.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import dev.raftd.api.Paths;
import dev.raftd.it.grpc.EtcdClient.Answer;
import dev.raftd.it.grpc.Method;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The users of the source on its copy, and the copy's own login at the source.
@Tag("full")
@Tag("soak-etcd")
final class CopyUsersIT extends CopySiteFixture {
    private static final String DENIED = "PERMISSION_DENIED: etcdserver: permission denied";
    private static final String INVALID_TOKEN = "UNAUTHENTICATED: etcdserver: invalid auth token";
    private static final String AS_ROOT = "--user=root:secret ";

    private static void change(StoreProcess source, String... commands) throws IOException, InterruptedException {
        for (String words : commands) {
            source.etcdctl(words.split(" ", -1));
        }
    }

    private static void enableAuth(StoreProcess source) throws IOException, InterruptedException {
        change(source, "user add root:secret", "user grant-role root root", "auth enable");
    }

    private static void awaitLogin(StoreProcess copy, String user, String password) {
        copy.await("the password of " + user, () -> copy.authenticate(user, password) instanceof Answer.Response);
    }

    private StoreProcess copyAsRoot(StoreProcess source) throws IOException {
        return site.copyOf(source, CopySite.flags(site.login("root", "secret")));
    }

    @Test
    @Tag("gate")
    void passwordsAndPermissionsAreImportedAndLaterChangesFollow() throws Exception {
        StoreProcess etcd = site.etcd();
        etcd.put("app/a", "1");
        etcd.put("other", "2");
        change(etcd, "user add alice:first", "user add bob:first", "role add app", "role grant-permission app --prefix read app/",
                "user grant-role alice app");
        enableAuth(etcd);
        StoreProcess copy = copyAsRoot(etcd);
        assertThat(copy.send(Method.RANGE, keyOf("app/a")).text()).isEqualTo(etcd.send(Method.RANGE, keyOf("app/a")).text())
                .endsWith("user name is empty");
        copy.logIn("alice", "first");
        assertThat(copy.get("app/a")).isEqualTo("1");
        assertThat(copy.send(Method.RANGE, keyOf("other")).text()).isEqualTo(DENIED);
        assertThat(copy.member().post(Paths.FOLLOW_VERIFY, "").statusCode()).isEqualTo(403);
        assertThat(copy.member().post(Paths.FOLLOW_PROMOTE, "").statusCode()).isEqualTo(403);

        // as on etcd, alice keeps her token
        change(etcd, AS_ROOT + "role grant-permission app read other", AS_ROOT + "user delete bob", AS_ROOT + "user add carol:first");
        awaitLogin(copy, "carol", "first");
        assertThat(copy.get("other")).isEqualTo("2");
        assertThat(copy.authenticate("bob", "first").text()).contains("authentication failed");

        etcd.logIn("root", "secret");
        etcd.client().call(Method.USER_CHANGE_PASSWORD,
                EtcdApi.AuthUserChangePasswordRequest.newBuilder().setName("alice").setPassword("second").build(),
                EtcdApi.AuthUserChangePasswordResponse.class);
        awaitLogin(copy, "alice", "second");
        assertThat(copy.send(Method.RANGE, keyOf("app/a")).text()).isEqualTo(INVALID_TOKEN);
        assertThat(copy.authenticate("alice", "first").text()).contains("authentication failed");
        copy.logIn("root", "secret");
        copy.assertBecomesVerifiedCopyOf(etcd);
        assertThat(copy.etcdctl("--user=root:secret", "auth", "status")).isEqualTo(etcd.etcdctl("--user=root:secret", "auth", "status"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theCopyFollowsWhileAuthenticationIsEnabledAndDisabled(boolean isSourceRaftd) throws Exception {
        StoreProcess source = isSourceRaftd ? site.raftd() : site.etcd();
        StoreProcess copy = copyAsRoot(source);
        source.put("a", "1");
        assertThat(copy.get("a")).isEqualTo("1");

        enableAuth(source);
        source.logIn("root", "secret");
        source.put("a", "2", source.grant(3_600));
        awaitLogin(copy, "root", "secret");
        copy.logIn("root", "secret");
        copy.assertBecomesVerifiedCopyOf(source);

        change(source, AS_ROOT + "auth disable", "put a 3");
        copy.await("the end of authentication", () -> copy.authenticate("root", "secret").text().contains("is not enabled"));
        assertThat(copy.etcdctl("get", "a")).isEqualTo("a\n3\n");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCopyWithoutALoginHoldsNewKeysBackUntilItGetsOne(boolean isSourceRaftd) throws Exception {
        StoreProcess etcd = isSourceRaftd ? site.raftd() : site.etcd();
        StoreProcess copy = site.copyOf(etcd);
        long open = etcd.put("open", "1");
        copy.awaitRevision(open);
        enableAuth(etcd);
        etcd.logIn("root", "secret");
        etcd.put("a", "1");
        copy.awaitFollow("the report", status -> String.valueOf(status.problem()).startsWith(etcd.url() + " needs a login; "));
        assertThat(copy.follow().revision()).isEqualTo(open);
        copy.await("the verdict", () -> Files.exists(copy.dataDir().resolve("wal/lacks-users")));
        assertRefusesItsOldKeys(copy);
        copy.kill();
        copy.start(CopySite.follow(etcd));
        assertRefusesItsOldKeys(copy);
        assertThat(copy.send(Method.RANGE, keyOf("a")).text()).startsWith("UNAVAILABLE");

        copy.kill();
        copy.start(CopySite.flags(site.login("root", "secret"), CopySite.follow(etcd)));
        awaitLogin(copy, "root", "secret");
        copy.logIn("root", "secret");
        copy.assertBecomesVerifiedCopyOf(etcd);
    }

    @Test
    void aCopyWithoutALoginStaysClosedAfterTheLossOfItsSourceUntilItsAdviceIsFollowed() throws Exception {
        StoreProcess etcd = site.etcd();
        StoreProcess copy = site.copyOf(etcd);
        long lease = etcd.grant(3_600);
        etcd.put("payroll/a", "1", lease);
        copy.awaitRevision(etcd.put("open", "1"));
        assertThat(copy.get("payroll/a")).isEqualTo("1");
        assertThat(copy.member().get(Paths.SPACE).body()).contains("payroll");
        Path verdict = copy.dataDir().resolve("wal/lacks-users");
        try (EventLog stream = new EventLog(copy.client(), 0)) {
            enableAuth(etcd);
            copy.await("the verdict", () -> Files.exists(verdict) && Files.size(verdict) > 0);
            assertThat(stream.create(1).getCancelReason()).contains("refuses all clients");
        }
        for (String path : List.of(Paths.SPACE, Paths.CLIENTS, Paths.WHY, Paths.STATUS, Paths.INCIDENTS, Paths.OVERVIEW)) {
            assertThat(copy.member().get(path).body()).as(path).doesNotContain("payroll");
        }
        assertThat(copy.send(Method.TIME_TO_LIVE, EtcdApi.LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build()).text())
                .doesNotContain("payroll");
        etcd.kill();
        copy.kill();
        copy.start(CopySite.follow(etcd));
        assertRefusesItsOldKeys(copy);
        assertThat(copy.follow().problem()).contains("refuses all clients", "delete " + verdict);

        Files.delete(verdict);
        copy.kill();
        copy.start(CopySite.follow(etcd));
        assertThat(copy.member().post(Paths.FOLLOW_PROMOTE, "").statusCode()).isEqualTo(200);
        assertThat(copy.get("open")).isEqualTo("1");
    }

    @Test
    void theCopyLogsInAgainAfterItsTokensExpire() throws Exception {
        // unlike a simple token, a JWT also expires while it is used
        Path key = Files.writeString(site.newPath("jwt"), "a key for this test only");
        StoreProcess etcd = site.etcd("--auth-token=jwt,sign-method=HS256,ttl=5s,priv-key=" + key);
        StoreProcess copy = copyAsRoot(etcd);
        enableAuth(etcd);
        awaitLogin(copy, "root", "secret");
        copy.logIn("root", "secret");
        assertThat(copy.get("a")).isNull();

        etcd.logIn("root", "secret");
        etcd.await("a later token to expire", () -> etcd.send(Method.RANGE, keyOf("a")).text().endsWith("invalid auth token"));
        change(etcd, AS_ROOT + "put a 1", AS_ROOT + "user add alice:first");
        assertThat(copy.get("a")).isEqualTo("1");
        awaitLogin(copy, "alice", "first");
        assertThat(copy.verify().verdict()).isEqualTo("equal");
    }

    @Test
    void theCopyReadsAChangedPasswordFileWithoutARestart() throws Exception {
        StoreProcess etcd = site.etcd();
        enableAuth(etcd);
        Path file = Files.writeString(site.newPath("password"), "secret");
        StoreProcess copy = site.copyOf(etcd, "--follow-user=root", "--follow-password-file=" + file);
        copy.logIn("root", "secret");
        etcd.logIn("root", "secret");
        etcd.client().call(Method.USER_CHANGE_PASSWORD,
                EtcdApi.AuthUserChangePasswordRequest.newBuilder().setName("root").setPassword("changed").build(),
                EtcdApi.AuthUserChangePasswordResponse.class);
        copy.await("the report", () -> copy.member().output().contains("rejects the user or the password"));

        Files.writeString(file, "changed");
        awaitLogin(copy, "root", "changed");
        etcd.logIn("root", "changed");
        copy.logIn("root", "changed");
        etcd.put("a", "1");
        copy.assertBecomesVerifiedCopyOf(etcd);
    }

    /// The users alice and bob may read and write only the keys that start with their names.
    private StoreProcess etcdWithTwoTenants() throws IOException, InterruptedException {
        StoreProcess etcd = site.etcd();
        for (String name : List.of("alice", "bob")) {
            change(etcd, "user add " + name + ":first", "role add " + name, "role grant-permission " + name + " --prefix readwrite " + name,
                    "user grant-role " + name + " " + name);
        }
        enableAuth(etcd);
        etcd.logIn("root", "secret");
        return etcd;
    }

    private static void assertRefusesItsOldKeys(StoreProcess copy) throws IOException, InterruptedException {
        Message serializable = keyOf("open").toBuilder().setSerializable(true).build();
        assertThat(copy.send(Method.RANGE, serializable).text()).contains("refuses all clients");
        for (String path : List.of("/v1/kv/open?serializable=true", "/v1/watch?prefix=&after=0", "/v1/log", "/v1/snapshot")) {
            assertThat(copy.member().get(path).body()).as(path).contains("refuses all clients", "--follow-user");
        }
        assertThat(copy.member().post(Paths.FOLLOW_PROMOTE, "").body()).contains("refuses all clients");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChangeOfUsersAppliesToTheNextCallThroughAnyMember(boolean isSourceRaftd) throws Exception {
        StoreProcess source = isSourceRaftd ? site.raftd() : site.etcd();
        change(source, "role add app", "role grant-permission app --prefix readwrite app/");
        for (String name : List.of("reads", "writes", "grants", "renews", "polls", "rotates", "demoted")) {
            change(source, "user add " + name + ":first", "user grant-role " + name + " app");
        }
        long lease = source.grant(3_600);
        List<StoreProcess> copies = site
                .threeCopiesWith(List.of(CopySite.flags(site.login("root", "secret"), "--election=2s", CopySite.follow(source))));
        CopySite.leaderOf(copies).forward();
        StoreProcess copy = CopySite.followersOf(copies).getFirst();
        enableAuth(source);
        source.logIn("root", "secret");
        assertThat(copy.send(Method.PUT, putOf("app/b", "1")).text()).containsAnyOf("user name is empty", "refuses all clients");
        awaitLogin(copy, "reads", "first");

        assertThat(answerAfter("user delete reads", source, copy, Method.RANGE, keyOf("app/a"))).isEqualTo(INVALID_TOKEN);
        assertThat(answerAfter("user delete writes", source, copy, Method.PUT, putOf("app/b", "1"))).isEqualTo(INVALID_TOKEN);
        assertThat(answerAfter("user delete grants", source, copy, Method.GRANT, EtcdApi.LeaseGrantRequest.newBuilder().setTTL(60).build()))
                .isEqualTo(INVALID_TOKEN);
        assertThat(answerAfter("user delete renews", source, copy, Method.TIME_TO_LIVE,
                EtcdApi.LeaseTimeToLiveRequest.newBuilder().setID(lease).build())).isEqualTo(INVALID_TOKEN);
        assertThat(answerAfter("user revoke-role demoted app", source, copy, Method.PUT, putOf("app/b", "1"))).isEqualTo(DENIED);
        assertThat(source.get("app/b")).isNull();
        change(source, AS_ROOT + "user grant-role demoted app");
        copy.put("app/b", "granted again");
        change(source, AS_ROOT + "role grant-permission app read more");
        assertThat(copy.get("more")).isNull();

        copy.logIn("rotates", "first");
        source.client().call(Method.USER_CHANGE_PASSWORD,
                EtcdApi.AuthUserChangePasswordRequest.newBuilder().setName("rotates").setPassword("second").build(),
                EtcdApi.AuthUserChangePasswordResponse.class);
        assertThat(copy.send(Method.RANGE, keyOf("app/b")).text()).isEqualTo(INVALID_TOKEN);

        copy.logIn("polls", "first");
        change(source, AS_ROOT + "user delete polls");
        source.put("app/secret", "1");
        copy.await("the refusal", () -> {
            String answer = copy.send(Method.RANGE, keyOf("app/secret").toBuilder().setSerializable(true).build()).text();
            assertThat(answer).doesNotContain("app/secret");
            return answer.equals(INVALID_TOKEN);
        });
    }

    /// Changes a user on the source with etcdctl, and returns the copy's answer to that user.
    private static String answerAfter(String command, StoreProcess source, StoreProcess copy, Method method, Message request)
            throws IOException, InterruptedException {
        copy.logIn(command.split(" ", -1)[2], "first");
        change(source, AS_ROOT + command);
        return copy.send(method, request).text();
    }

    /// Tries to reach bob's key, directly and through its lease, and returns the answers.
    private static List<String> answersToAlice(StoreProcess server, long lease) throws InterruptedException {
        server.logIn("alice", "first");
        EtcdApi.RequestOp ownPut = EtcdApi.RequestOp.newBuilder().setRequestPut(putOf("alice/a", "in a transaction")).build();
        EtcdApi.RequestOp otherRange = EtcdApi.RequestOp.newBuilder().setRequestRange(keyOf("bob/a")).build();
        return Stream.of(server.send(Method.PUT, putOf("bob/a", "alice")),
                server.send(Method.DELETE, EtcdApi.DeleteRangeRequest.newBuilder().setKey(bytes("a")).setRangeEnd(bytes("c")).build()),
                server.send(Method.TXN, EtcdApi.TxnRequest.newBuilder().addSuccess(ownPut).addSuccess(otherRange).build()),
                server.send(Method.PUT, putOf("alice/a", "leased").toBuilder().setLease(lease).build()),
                server.send(Method.REVOKE, EtcdApi.LeaseRevokeRequest.newBuilder().setID(lease).build()),
                server.send(Method.TIME_TO_LIVE, EtcdApi.LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build()))
                .map(Answer::text).toList();
    }

    @Test
    void aCopyEnforcesThePermissionsOfEachCallerWhileItForwardsAndAfterTheSwitch() throws Exception {
        StoreProcess etcd = etcdWithTwoTenants();
        StoreProcess copy = copyAsRoot(etcd);
        copy.logIn("alice", "first");
        for (String path : List.of(Paths.FOLLOW_FORWARD, Paths.FOLLOW_SWITCH, Paths.FOLLOW_FINISH)) {
            assertThat(copy.member().post(path, "").statusCode()).as(path).isEqualTo(403);
        }
        copy.logIn("root", "secret");
        copy.forward().logIn("bob", "first");
        long lease = copy.grant(3_600);
        long revision = copy.put("bob/a", "1", lease);
        assertThat(answersToAlice(copy, lease)).isEqualTo(answersToAlice(etcd, lease)).containsOnly(DENIED);
        assertThat(copy.put("alice/a", "1")).isEqualTo(revision + 1);
        assertThat(etcd.get("alice/a")).isEqualTo("1");

        copy.logIn("root", "secret");
        EtcdApi.AuthRoleAddRequest role = EtcdApi.AuthRoleAddRequest.newBuilder().setName("new").build();
        assertThat(copy.send(Method.ROLE_ADD, role).text()).contains("read-only copy");
        assertThat(copy.switchOver().revision()).isEqualTo(revision + 1);
        assertThat(copy.send(Method.ROLE_ADD, role)).isInstanceOf(Answer.Response.class);
        assertThat(answersToAlice(copy, lease)).containsOnly(DENIED);
        copy.logIn("bob", "first");
        copy.revoke(lease);
        assertThat(copy.get("bob/a")).isNull();
    }

    @Test
    void aForwardedWriteIsAppliedOnceAfterTheSourceHasInvalidatedTheTokenOfTheCopy() throws Exception {
        StoreProcess etcd = etcdWithTwoTenants();
        StoreProcess copy = copyAsRoot(etcd);
        copy.logIn("root", "secret");
        copy.forward().logIn("alice", "first");
        long revision = copy.put("alice/a", "1");
        // setting a password invalidates the user's tokens, even if it stays the same
        etcd.client().call(Method.USER_CHANGE_PASSWORD,
                EtcdApi.AuthUserChangePasswordRequest.newBuilder().setName("root").setPassword("secret").build(),
                EtcdApi.AuthUserChangePasswordResponse.class);
        assertThat(etcd.send(Method.RANGE, keyOf("alice/a")).text()).endsWith("invalid auth token");

        assertThat(copy.put("alice/a", "2")).isEqualTo(revision + 1);
        etcd.logIn("root", "secret");
        assertThat(etcd.revision()).isEqualTo(revision + 1);
    }
}
