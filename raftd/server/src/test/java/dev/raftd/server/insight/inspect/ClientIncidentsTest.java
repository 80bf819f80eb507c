package dev.raftd.server.insight.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.Capacity;
import dev.raftd.api.ClientId;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.EarlyCompaction;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.IncidentsResponse.Incident;
import dev.raftd.api.Load;
import dev.raftd.api.Workload;
import dev.raftd.server.access.accounting.Accounts;
import dev.raftd.server.access.gate.WorkloadGate;
import dev.raftd.why.CauseCode;
import org.junit.jupiter.api.Test;

final class ClientIncidentsTest {
    private final IncidentLog log = new IncidentLog();
    private final ClientIncidents incidents = new ClientIncidents(log);

    private void refuse(String... clients) {
        Accounts accounts = new Accounts(1, () -> 0);
        for (String client : clients) {
            accounts.add(new ClientId(client, ""), Bytes.utf8("secret/a"), new Load(new Load.Calls(9, 9, 0, 9, 0), 0, 0, 0, 0, 0),
                    ErrorCode.PERMISSION_DENIED);
        }
        ClientsResponse counts = accounts.report(Accounts.Window.RECENT);
        incidents.sample(new Workload(counts, counts, 0, 0, null, null, null), WorkloadGate::withoutKeys, 1_000);
    }

    @Test
    void eachClientIsRecordedOnceAndTheEndFollowsTheLast() {
        refuse("alice");
        refuse("alice", "bob");
        refuse("alice", "bob");
        refuse("bob");
        assertThat(incidents.isOngoing(CauseCode.REQUESTS_REFUSED)).isTrue();
        refuse();
        assertThat(incidents.isOngoing(CauseCode.REQUESTS_REFUSED)).isFalse();
        assertThat(log.since(0)).extracting(incident -> incident.detail().split(" is ", -1)[0]).containsExactly("client \"alice\"",
                "ended after 0 s", "client \"bob\"", "ended after 0 s");
    }

    @Test
    void troubleThatBeganEarlierIsReportedUntilItEnds() {
        refuse("alice");
        assertThat(incidents.ongoingSinceBefore(1_000)).isEmpty();
        assertThat(incidents.ongoingSinceBefore(5_000)).containsExactlyElementsOf(log.since(0));
        refuse();
        assertThat(incidents.ongoingSinceBefore(5_000)).isEmpty();
    }

    @Test
    void prefixIsOnlyInTheDescriptionWithKeys() {
        refuse("alice");
        Incident incident = log.since(0).getFirst();
        assertThat(incident.shown(true).detail()).contains("secret/");
        assertThat(incident.shown(false).toString()).contains("alice").doesNotContain("secret");
    }

    @Test
    void anEarlyCompactionIsRecordedEvenIfItIsHarmless() {
        ClientsResponse none = new Accounts(1, () -> 0).report(Accounts.Window.RECENT);
        EarlyCompaction early = new EarlyCompaction(7, Capacity.QUOTA, 1_000, false);
        incidents.sample(new Workload(none, none, 0, 0, null, null, early), WorkloadGate::withoutKeys, 1_000);
        assertThat(log.since(0)).extracting(Incident::detail).containsExactly(early.sentence());
    }
}
