package dev.raftd.it.follow;

import static dev.raftd.it.follow.StoreProcess.LONG_PAUSE;
import static dev.raftd.it.follow.StoreProcess.SKIP_CLIENTS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.FollowStatus.SwitchStatus;
import dev.raftd.api.Paths;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.simulation.check.CheckResult;
import dev.raftd.simulation.check.History;
import dev.raftd.simulation.check.Linearizability;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A whole move from three members of etcd to three of raftd, with clients that never stop.
///
///     mvn verify -Pfull -Dit.test=SwitchUnderLoadIT -Dcopy.seed=7
@Tag("full")
@Tag("soak-etcd")
final class SwitchUnderLoadIT extends CopySiteFixture {
    private static final long SEED = Long.getLong("copy.seed", 1);
    private static final int WRITERS = 5;
    private static final int LEASES = 3;
    /// Outlasts the stalls of a busy machine.
    private static final long LEASE_SECONDS = 20;
    private static final int SWITCH_REQUESTS_MAX = 10;

    private final List<RepeatedCall> clients = new ArrayList<>();

    @AfterEach
    void stopClients() {
        clients.forEach(RepeatedCall::stop);
    }

    /// Repeats a switch that is refused for its lag, as the refusal advises. That happens on a busy machine.
    private static SwitchStatus switchWithoutLag(StoreProcess copy, String pause) throws IOException, InterruptedException {
        for (int requests = 1;; requests++) {
            SwitchStatus end = copy.awaitSwitch(copy.requestSwitch(SKIP_CLIENTS, pause));
            if (requests == SWITCH_REQUESTS_MAX || !end.detail().startsWith("the copy lags by more than")) {
                return end;
            }
        }
    }

    private RepeatedCall holdLease(StoreProcess etcd, String key) throws InterruptedException {
        long lease = etcd.grant(LEASE_SECONDS);
        RepeatedCall holder = RepeatedCall.keepAlive(etcd, lease);
        clients.add(holder);
        etcd.put(key, "held", lease);
        return holder;
    }

    /// Moves every second client.
    private void moveClients(int first, List<StoreProcess> copies) {
        for (int i = first; i < clients.size(); i += 2) {
            clients.get(i).moveTo(copies.get(i % copies.size()));
        }
    }

    @Test
    void clientsThatMoveOneByOneSeeOneLinearizableStoreAcrossAnUndoneAndASuccessfulSwitch() throws Exception {
        List<StoreProcess> etcds = site.threeEtcds();
        SourceProxy proxy = site.proxyOf(etcds);
        List<StoreProcess> copies = site.threeCopiesThrough(proxy);
        SplittableRandom random = new SplittableRandom(SEED);
        RecordingClients recording = new RecordingClients();
        for (int i = 0; i < WRITERS; i++) {
            clients.add(recording.start(etcds.get(i % etcds.size()), random.split()));
        }
        StoreProcess copy = CopySite.followersOf(copies).getFirst().forward();
        long first = copy.revision() + 1;
        try (EventLog watch = new EventLog(copy.client(), first)) {
            for (int i = 0; i < LEASES; i++) {
                holdLease(etcds.get(i), "held" + i);
            }
            RepeatedCall abandoning = holdLease(etcds.getFirst(), "abandoned");
            moveClients(0, copies);

            SourceProxy.Hold raised = proxy.holdResponses(SourceProxy.FENCES);
            SwitchStatus undone = switchWithoutLag(copy, Paths.PAUSE_MILLIS + "=500");
            assertThat(undone.step()).as(undone.detail()).isEqualTo(SwitchStatus.UNDONE);
            raised.awaitMessage();
            raised.release();
            clients.forEach(RepeatedCall::awaitProgress);
            moveClients(1, copies);

            SwitchStatus done = switchWithoutLag(copy, LONG_PAUSE);
            assertThat(done.step()).as(done.detail()).isEqualTo(SwitchStatus.DONE);
            clients.forEach(RepeatedCall::awaitProgress);
            // the other leases would end at the same time if their keep-alives had no effect
            abandoning.close();
            copy.await("the end of the abandoned lease", () -> copy.get("abandoned") == null);
            clients.forEach(RepeatedCall::close);

            long last = copy.put("end", "1");
            List<EtcdApi.Event> events = watch.until(last);
            // each revision changes one key
            assertThat(events.stream().map(event -> event.getKv().getModRevision()).toList())
                    .isEqualTo(LongStream.rangeClosed(first, last).boxed().toList());
            assertThat(events.subList(0, (int) (done.revision() - first + 1))).isEqualTo(etcds.getFirst().events(first, done.revision()));
            assertThat(events).filteredOn(event -> event.getKv().getKey().toStringUtf8().startsWith("held"))
                    .extracting(event -> event.getType().name()).hasSize(LEASES).containsOnly("PUT");
            for (StoreProcess member : copies) {
                assertThat(member.get("end")).isEqualTo("1");
                assertThat(member.hash()).isEqualTo(copy.hash());
            }
            assertThat(etcds.getFirst().revision()).isEqualTo(done.revision());
        }
        History history = recording.history();
        System.out.println("-Dcopy.seed=" + SEED + " repeats the choices of the clients; their outcomes: " + history.operations().stream()
                .collect(Collectors.groupingBy(operation -> operation.outcome().getClass().getSimpleName(), Collectors.counting())));
        assertThat(Linearizability.check(history)).isEqualTo(CheckResult.OK);
    }
}
