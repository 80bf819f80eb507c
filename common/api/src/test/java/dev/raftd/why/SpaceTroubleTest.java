package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Alarm;
import dev.raftd.api.Bytes;
import dev.raftd.api.Capacity;
import dev.raftd.api.Capacity.LimitUse;
import dev.raftd.api.ClientId;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.ClientsResponse.ClientLoad;
import dev.raftd.api.Load;
import dev.raftd.api.SpaceTrend;
import dev.raftd.api.SpaceTrend.MassExpiry;
import dev.raftd.api.SpaceTrend.PrefixSpace;
import dev.raftd.api.Workload;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SpaceTroubleTest {
    private static final long MIB = 1 << 20;
    private static final Bytes EVENTS = Bytes.utf8("/registry/events/");
    private static final ClientId WRITER = new ClientId("10.0.0.7", "loader/1.0");
    private static final Alarm FULL = new Alarm("store_full", "the store has reached its quota", "delete keys", null, null);

    private long quotaMib = 8_000;
    private long usedMib = 4_000;
    private long roomMib = 3_840;
    private long oldMib;
    private long fullInMillis = -1;
    private Alarm full;
    private List<MassExpiry> expiries = List.of();
    private boolean mayRead = true;

    private static ClientLoad client(ClientId client, String prefix, long writtenMib, long leases) {
        return new ClientLoad(client, new Load(new Load.Calls(1, 1, 0, 0, 0), writtenMib * MIB, 0, 0, leases, 0), 0, Bytes.utf8(prefix),
                null,
                null);
    }

    private Workload member(ClientLoad row) {
        ClientsResponse clients = new ClientsResponse(List.of(1L), List.of(), 10_000, row.load(), 0, 0, List.of(row), List.of(), List.of(),
                false)
                .restricted(_ -> mayRead, _ -> mayRead);
        List<PrefixSpace> prefixes = List.of(new PrefixSpace(EVENTS, 50_000, (usedMib * 3 / 4 - oldMib) * MIB, oldMib * MIB, 1_229 * MIB));
        SpaceTrend trend = new SpaceTrend(Capacity.of(new LimitUse(usedMib * MIB, quotaMib * MIB), new LimitUse(0, 0), new LimitUse(0, 0)),
                full, 77, oldMib * MIB, new SpaceTrend.Forecast(Capacity.QUOTA, Math.min(roomMib, quotaMib - usedMib) * MIB, fullInMillis),
                prefixes,
                new SpaceTrend.Growth(3_500_000, 1_300 * MIB, prefixes), expiries);
        return new Workload(clients, clients, 0, 0, trend.restricted(_ -> mayRead), null, null);
    }

    /// Another client, on another member, writes as much and is granted more leases, but under its own prefix.
    private List<ClientFinding> findings() {
        return SpaceTrouble.findings(List.of(member(client(new ClientId("other", ""), "/cache/", 2_000, 90_000)),
                member(client(WRITER, "/registry/events/web/", 2_000, 20_000))));
    }

    private ClientFinding only(CauseCode code) {
        assertThat(findings()).extracting(ClientFinding::code).containsExactly(code);
        return findings().getFirst();
    }

    @Test
    void aHalfFullStoreIsHealthy() {
        assertThat(findings()).isEmpty();
    }

    @Test
    void theForecastNamesThePrefixAndItsWriter() {
        fullInMillis = 11_000_000;
        assertThat(only(CauseCode.STORE_FILLING).sentence()).isEqualTo("the store will be full in 3 h: it uses 50 % of its quota of "
                + "7.8 GiB; \"/registry/events/\" (events) grew by 1.2 GiB in the last 58 min; client \"10.0.0.7\" (loader/1.0) wrote the most there");
    }

    @Test
    void anAlmostFullStoreIsReportedWithoutGrowth() {
        usedMib = 6_600;
        assertThat(only(CauseCode.STORE_FILLING).sentence()).startsWith("the store is almost full: it uses 82 %")
                .contains("takes 4.8 GiB in 50,000 keys, 75 % of the store");
    }

    @Test
    void aSmallStoreIsReportedBeforeItRejectsPuts() {
        quotaMib = 16;
        usedMib = 13;
        roomMib = 1;
        assertThat(only(CauseCode.STORE_FILLING).prefix()).isEqualTo(EVENTS);
    }

    @Test
    void aFullStoreIsToldToDeleteOrToCompactWhicheverFreesMore() {
        usedMib = 7_900;
        full = FULL;
        assertThat(only(CauseCode.STORE_FULL).client()).isEqualTo(WRITER);
        assertThat(only(CauseCode.STORE_FULL).next()).startsWith("delete those objects with kubectl").contains(
                "'raftctl du /registry/events/'",
                "'raftctl limit set --prefix /registry/events/ --bytes SIZE'");
        oldMib = 5_000;
        assertThat(only(CauseCode.STORE_FULL).next()).contains("frees 4.9 GiB: 'raftctl compact 77'");
    }

    @Test
    void adviceToCompactIsGivenOnce() {
        usedMib = 7_900;
        oldMib = 5_000;
        full = new Alarm("store_full", "the NOSPACE alarm is active", "raftctl alarm disarm", null, null);
        assertThat(only(CauseCode.STORE_FULL).next()).contains("raftctl compact").endsWith("; then clear the alarm: raftctl alarm disarm");
    }

    @Test
    void withoutAPrefixTheAdviceLimitsTheClient() {
        usedMib = 7_900;
        mayRead = false;
        assertThat(SpaceTrouble.findings(List.of(member(client(WRITER, "a", 2_000, 0)))).getFirst().next())
                .contains("'raftctl limit set --client 10.0.0.7 --agent loader --bytes SIZE'");
    }

    @Test
    void theBytesOfAnApiServerAreNotLimited() {
        usedMib = 7_900;
        mayRead = false;
        ClientId server = new ClientId("kube-apiserver-etcd-client", "grpc-go/1.72");
        assertThat(SpaceTrouble.findings(List.of(member(client(server, "a", 2_000, 0)))).getFirst().next())
                .contains("kubectl", "ResourceQuota").doesNotContain("raftctl limit");
    }

    @Test
    void anAlarmThatWasNotClearedBlamesNoPrefix() {
        usedMib = 100;
        full = FULL;
        assertThat(findings()).isEmpty();
    }

    @Test
    void aMassExpiryNamesTheClientThatWasGrantedTheLeases() {
        expiries = List.of(new MassExpiry(20_000, 20_000, EVENTS, 2_000, 9_000));
        assertThat(only(CauseCode.LEASES_EXPIRED).sentence()).isEqualTo("20,000 leases expired within 2 s, which deleted 20,000 keys "
                + "under \"/registry/events/\" (events); client \"10.0.0.7\" (loader/1.0) was granted 20,000 leases in the last hour");
    }

    @Test
    void aCallerWhoMayNotReadThePrefixDoesNotSeeIt() {
        fullInMillis = 60_000;
        expiries = List.of(new MassExpiry(20_000, 20_000, EVENTS, 2_000, 9_000));
        mayRead = false;
        assertThat(findings()).extracting(ClientFinding::code).containsExactly(CauseCode.STORE_FILLING, CauseCode.LEASES_EXPIRED);
        assertThat(findings().toString()).doesNotContain("events");
    }
}
