package dev.raftd.server.replica;

import static dev.raftd.server.replica.TestCluster.ELECTION_TICKS;
import static dev.raftd.server.replica.TestCluster.ok;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.LogResponse;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.host.AuthListener;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.AuthRefusal;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.KeyPermission;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.SecretHash;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Users and roles in a cluster of three members.
final class ReplicatedUsersTest {
    private static final SecretHash HASH = new SecretHash(Bytes.utf8("secret-hash"));
    private static final List<Long> MEMBERS = List.of(1L, 2L, 3L);

    private final TestCluster cluster = new TestCluster(1);

    private static final class Events implements AuthListener {
        final List<Long> logins = new ArrayList<>();
        final List<Long> revisions = new ArrayList<>();
        boolean hasSkippedEntries;

        @Override
        public void entriesSkipped() {
            hasSkippedEntries = true;
        }

        @Override
        public void loggedIn(long index, AuthCommand.Login login) {
            logins.add(index);
        }

        @Override
        public void changed(AuthState now) {
            revisions.add(now.revision());
        }
    }

    private Events listen(long id) {
        Events events = new Events();
        cluster.nodes.get(id).auth = events;
        return events;
    }

    private void startWithUsers() {
        cluster.limits = new ReplicaConfig.ReplicaLimits(50, 10_000, new ReplicaConfig.Compaction(40_000, 5), 1_000,
                new ReplicaConfig.KeptReadys(100, 1 << 20), new ReplicaConfig.FlowControl(256, 1 << 20, 256L << 20), 20_000);
        cluster.bootstrap(3);
        for (Command command : List.of(new AuthCommand.AddUser("root", HASH, false), new AuthCommand.GrantRole("root", "root"),
                new AuthCommand.AddUser("ann", HASH, false), new AuthCommand.AddRole("app"), new AuthCommand.GrantRole("ann", "app"),
                new AuthCommand.Enable())) {
            assertApplied(send(1, Requester.ANONYMOUS, command));
        }
    }

    private Result<CommandResult> send(long at, Requester requester, Command command) {
        return cluster.ask(reply -> cluster.replica(at).requests().write(requester, command, null, reply));
    }

    private Result<CommandResult> send(long at, String user, Command command) {
        return send(at, new Requester.User(user, auth(at).revision()), command);
    }

    private AuthState auth(long id) {
        return cluster.replica(id).requests().auth();
    }

    private static long assertApplied(Result<CommandResult> answer) {
        assertThat(ok(answer).result()).isInstanceOf(WriteResult.Applied.class);
        return ok(answer).index();
    }

    private static AuthRefusal.Reason reason(Result<CommandResult> answer) {
        return ((WriteResult.WriteRefused) ok(answer).result()).auth().reason();
    }

    private static Write put(String key) {
        return Write.put(Bytes.utf8(key), Bytes.utf8("x".repeat(2_000)));
    }

    /// Lets a member that was stopped catch up from a snapshot.
    private Events startAfterTheLogWasCompacted(long id) {
        long leader = cluster.leader();
        for (int i = 0; i < 100; i++) {
            assertApplied(send(leader, "root", put("filler")));
        }
        cluster.tick(2 * ELECTION_TICKS);
        long firstIndex = cluster.status(leader).log().firstIndex();
        cluster.start(id);
        assertThat(cluster.status(id).log().lastIndex()).isLessThan(firstIndex - 1);
        Events events = listen(id);
        cluster.converge();
        return events;
    }

    private void assertAllAllowAnnOnly(String key, long authRevision) {
        for (long id : MEMBERS) {
            assertThat(auth(id).revision()).isEqualTo(authRevision);
            assertThat(auth(id).users()).isEqualTo(auth(1).users()).containsOnlyKeys("ann", "root");
            assertApplied(send(id, "ann", put(key)));
            assertThat(reason(send(id, "ann", put("other")))).isEqualTo(AuthRefusal.Reason.PERMISSION_DENIED);
        }
        cluster.converge();
        assertThat(MEMBERS.stream().map(id -> cluster.store(id).hash()).distinct()).hasSize(1);
    }

    @Test
    void membersDecideAlikeAfterASnapshotAndAfterARestart() {
        startWithUsers();
        long lagging = cluster.follower();
        cluster.kill(lagging);
        assertApplied(send(cluster.leader(), "root",
                new AuthCommand.GrantPermission("app", new KeyPermission(KeyPermission.Type.WRITE, Bytes.utf8("a"), Bytes.EMPTY))));
        Events events = startAfterTheLogWasCompacted(lagging);
        assertThat(events.revisions).endsWith(7L);
        assertThat(events.hasSkippedEntries).isTrue();
        assertAllAllowAnnOnly("a", 7);

        MEMBERS.forEach(cluster::kill);
        MEMBERS.forEach(cluster::start);
        cluster.leader();
        cluster.converge();
        assertAllAllowAnnOnly("a", 7);
    }

    @Test
    void aLeaseExpiresOnAllMembersAlsoAfterASnapshot() {
        startWithUsers();
        long lagging = cluster.follower();
        cluster.kill(lagging);
        Bytes key = Bytes.utf8("leased");
        assertApplied(send(cluster.leader(), "ann", new Command.GrantLease(7, 10)));
        assertApplied(send(cluster.leader(), "root", Write.of(new Operation.Put(key, key, 7L, false))));
        startAfterTheLogWasCompacted(lagging);
        assertThat(cluster.get(lagging, "leased")).isNotNull();
        cluster.until("the expiry", () -> MEMBERS.stream().allMatch(id -> cluster.store(id).leaseCount() == 0));
        MEMBERS.forEach(id -> assertThat(cluster.get(id, "leased")).isNull());
    }

    @Test
    void theLeaderStillCompactsTheHistory() {
        cluster.history = new ReplicaConfig.StoreLimits(0, 5, 0);
        startWithUsers();
        for (int i = 0; i < 20; i++) {
            assertApplied(send(1, "root", put("a")));
        }
        assertThat(cluster.store(1).position().compacted()).isZero();
        cluster.tick((int) (300_000 / TestCluster.TICK_MILLIS));
        assertThat(cluster.store(1).position().compacted()).isGreaterThan(10);
    }

    @Test
    void allMembersLearnALoginButARestartDoesNotReviveIt() {
        startWithUsers();
        cluster.converge();
        List<Events> all = MEMBERS.stream().map(this::listen).toList();
        AuthCommand login = new AuthCommand.Login("ann", auth(1).revision(), HASH);
        long first = assertApplied(send(2, Requester.ANONYMOUS, login));
        assertThat(reason(send(2, Requester.ANONYMOUS, new AuthCommand.Login("ann", 1, HASH)))).isEqualTo(AuthRefusal.Reason.LOGIN_FAILED);
        cluster.converge();
        assertThat(all).allSatisfy(events -> assertThat(events.logins).containsExactly(first));
        assertThat(all).allSatisfy(events -> assertThat(events.revisions).isEmpty());

        long restarted = cluster.follower();
        cluster.kill(restarted);
        cluster.start(restarted);
        Events afterRestart = listen(restarted);
        long second = assertApplied(send(restarted, Requester.ANONYMOUS, login));
        assertThat(afterRestart.logins).containsExactly(second);
    }

    @Test
    void theLogAndTheReadysShowNoHash() {
        startWithUsers();
        assertApplied(send(1, "root", new AuthCommand.ChangePassword("ann", HASH)));
        assertApplied(send(1, Requester.ANONYMOUS, new AuthCommand.Login("ann", auth(1).revision(), HASH)));
        LogResponse log = ok(cluster.ask(reply -> cluster.replica(1).inspection().log(1, Long.MAX_VALUE, 100, reply)));
        for (Object shown : List.of(log, cluster.replica(1).inspection().lastReadys(100))) {
            assertThat(shown.toString()).contains("user passwd \"ann\" (user \"root\")", "login \"ann\"").doesNotContain("secret");
        }
    }

    @Test
    void theFirstUserNeedsOnlyAMajority() {
        cluster.bootstrap(3);
        cluster.kill(cluster.follower());
        assertApplied(send(cluster.leader(), Requester.ANONYMOUS, new AuthCommand.AddRole("app")));
    }
}
