package dev.raftd.it.speed;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members leave and return under load, with TLS and the default timeouts. No call may fail, and only a stopped leader may be replaced.
@Tag("soak-load")
@Tag("alone")
final class ReturningMemberIT {
    private static final int OBJECTS = 5_000;

    @TempDir
    Path dir;

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aRollingRestartFailsNoCall(int count) throws Exception {
        try (SecuredServers servers = new SecuredServers(Program.RAFTD, dir)) {
            servers.found(count);
            RollingRestart.fill(servers, OBJECTS);
            // all members share this machine
            int perSecond = count == 3 ? RollingRestart.PER_SECOND : 50;
            MixedLoad load = new MixedLoad(servers.balanced(servers.members), RollingRestart.PODS, OBJECTS, perSecond);
            try (load) {
                assertThat(RollingRestart.roll(servers, load, 6 * perSecond).unplannedElections()).isZero();
            }
            assertThat(load.failures).isEmpty();
            assertThat(servers.members).noneMatch(member -> member.log().contains("its process announced its exit"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aKilledAPausedAndANewMemberCatchUpOnLargeValues(boolean bySnapshot) throws Exception {
        String[] options = bySnapshot
                ? new String[]{"--snapshot-log-size=1MiB", "--segment-size=1MiB", "--retain=1"}
                : new String[]{"--snapshot-log-size=1GiB"};
        try (SecuredServers servers = new SecuredServers(Program.RAFTD, dir, options)) {
            servers.found(3);
            long term = servers.term();
            Server away = servers.members.stream().filter(member -> !Servers.leads(member)).findFirst().orElseThrow();
            List<Server> others = servers.members.stream().filter(member -> !member.equals(away)).toList();
            away.kill();
            MixedLoad load = new MixedLoad(servers.balanced(others), new Pods(100 << 10), 100, 25);
            try (load) {
                load.awaitCalls(500);
                long missed = others.getFirst().client.status().getHeader().getRevision();
                away.restart();
                away.client.connect();
                assertThat(away.client.status().getHeader().getRevision()).as("at the first call").isGreaterThanOrEqualTo(missed);
                assertThat(away.log().contains("replaced the store")).isEqualTo(bySnapshot);

                away.signal("STOP");
                load.awaitCalls(300);
                away.signal("CONT");
                servers.awaitHealth(away);
                servers.awaitHealth(servers.addLearner());
            }
            assertThat(load.failures).isEmpty();
            assertThat(servers.term()).isEqualTo(term);
        }
    }

    @Test
    void aMemberThatFindsNoLeaderServesSerializableReads() throws Exception {
        try (SecuredServers servers = new SecuredServers(Program.RAFTD, dir)) {
            servers.found(3);
            Server alone = servers.members.getFirst();
            alone.client.call(Client.PUT, RollingRestart.PODS.put(0));
            servers.members.forEach(Server::stop);
            alone.restart();
            alone.client.connect();
            assertThat(alone.client.call(Client.RANGE, Pods.get(0).toBuilder().setSerializable(true).build()).getCount()).isOne();
        }
    }
}
