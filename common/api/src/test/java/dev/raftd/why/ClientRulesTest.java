package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.ClientId;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.ClientsResponse.ClientLoad;
import dev.raftd.api.ClientsResponse.HotKey;
import dev.raftd.api.Evidence;
import dev.raftd.api.Load;
import dev.raftd.api.Workload;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// All counts are those of ten seconds.
final class ClientRulesTest {
    private static final ClientId SUSPECT = new ClientId("10.0.0.7", "importer/1.2 grpc-go/1.72");
    private static final Bytes PREFIX = Bytes.utf8("/registry/events/web/");
    private static final ClientLoad NEIGHBOUR = new ClientLoad(new ClientId("app", ""), writes(100, 100, 2), 0, null, null, null);

    private static Load writes(long count, long bytes, long millis) {
        return new Load(new Load.Calls(count, count, count * millis * 1_000, 0, 0), count * bytes, 0, 0, 0, 0);
    }

    private static Load reads(long count, long bytes, long millis) {
        return new Load(new Load.Calls(count, 0, count * millis * 1_000, 0, 0), 0, count * bytes, 0, 0, 0);
    }

    private static ClientLoad suspect(Load load) {
        return new ClientLoad(SUSPECT, load, 0, PREFIX, null, null);
    }

    private static ClientLoad watcher(long watches) {
        return new ClientLoad(SUSPECT, new Load(Load.NONE.calls(), 0, 0, watches, 0, 0), watches, null, null, PREFIX);
    }

    private static ClientLoad refused(long requests, long errors, String code) {
        return new ClientLoad(SUSPECT, new Load(new Load.Calls(requests, requests, 0, errors, 0), 0, 0, 0, 0, 0), 0, PREFIX, code, null);
    }

    private static ClientsResponse counts(List<HotKey> hotKeys, ClientLoad... rows) {
        return new ClientsResponse(List.of(1L), List.of(), 10_000, Stream.of(rows).map(ClientLoad::load).reduce(Load.NONE, Load::plus),
                Stream.of(rows).mapToLong(ClientLoad::openWatches).sum(), 0, List.of(rows), List.of(), hotKeys, false);
    }

    private static Workload workload(ClientsResponse counts, int watchMemoryPercent, long leasesWithoutKeys) {
        return new Workload(counts, counts, watchMemoryPercent, leasesWithoutKeys, null, null, null);
    }

    private static Workload workload(ClientLoad... rows) {
        return workload(counts(List.of(), rows), 0, 0);
    }

    private static List<ClientFinding> problems(Workload... members) {
        return ClientTrouble.problems(List.of(members));
    }

    private static ClientFinding only(CauseCode code, Workload... members) {
        assertThat(problems(members)).extracting(ClientFinding::code).containsExactly(code);
        assertThat(problems(members).getFirst().client()).isEqualTo(SUSPECT);
        return problems(members).getFirst();
    }

    @Test
    void floodNamesClientPrefixShareAndLimit() {
        ClientFinding flood = only(CauseCode.WRITE_FLOOD, workload(suspect(writes(80_000, 256, 30))), workload(NEIGHBOUR));
        assertThat(flood.sentence()).isEqualTo("client \"10.0.0.7\" (importer/1.2 grpc-go/1.72) sends 8000 writes per second to "
                + "\"/registry/events/web/\" (events in namespace web), 100 % of the load");
        assertThat(flood.next()).startsWith("find the controller or job that writes events in namespace web")
                .endsWith("'raftctl limit set --prefix /registry/events/web/ --rate 1000'");
        assertThat(next(floodOf(SUSPECT, "jobs/"))).endsWith("raftctl limit set --client 10.0.0.7 --agent importer --rate 1000'");
    }

    private static ClientLoad floodOf(ClientId client, String prefix) {
        return new ClientLoad(client, writes(80_000, 256, 100), 0, prefix == null ? null : Bytes.utf8(prefix), null, null);
    }

    private static String next(ClientLoad... rows) {
        return problems(workload(rows)).getFirst().next();
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.1, /registry/leases/kube-system/", "10.0.0.1, /registry/example.com/widgets/", "10.0.0.1, /registry/",
            "kube-apiserver-etcd-client, /custom/pods/", "kube-apiserver-etcd-client,"})
    void noAdviceLimitsTheApiServer(String name, String text) {
        ClientId server = new ClientId(name, "grpc-go/1.72");
        Bytes prefix = text == null ? null : Bytes.utf8(text);
        for (Load load : List.of(writes(80_000, 256, 100), reads(80_000, 256, 100), reads(30, 20 << 20, 300),
                reads(1_000, 100, 600).plus(new Load(Load.NONE.calls(), 0, 0, 0, 0, 100_000_000)),
                new Load(Load.NONE.calls(), 0, 0, 45_000, 0, 0), new Load(Load.NONE.calls(), 0, 0, 0, 30_000, 0))) {
            ClientLoad row = new ClientLoad(server, load, load.watches(), prefix, null, prefix);
            assertThat(problems(workload(counts(List.of(), row), 0, load.leases()))).singleElement().satisfies(
                    finding -> assertThat(finding.next()).contains("Kubernetes").doesNotContain("raftctl limit", "that client"));
        }
    }

    @Test
    void adviceForAnotherClientSparesTheApiServer() {
        ClientLoad server = new ClientLoad(new ClientId("127.0.0.1", "grpc-go/1.72"), writes(10, 10, 1), 0, PREFIX, null, null);
        ClientId beside = new ClientId("127.0.0.1", "grpc-go/1.60");
        assertThat(next(floodOf(beside, "jobs/"), server)).endsWith("'raftctl limit set --prefix jobs/ --rate 1000'");
        assertThat(next(floodOf(beside, "/"), server)).contains("its own user").doesNotContain("limit set");
        assertThat(next(floodOf(SUSPECT, "jobs/"), server)).contains("--client 10.0.0.7");
        assertThat(next(floodOf(beside, null))).endsWith("unless it is a Kubernetes API server");
    }

    @Test
    void clientsThatFloodTogetherAreBothNamedButTwoBusyOnesAreNot() {
        ClientId second = new ClientId("10.0.0.8", "");
        Load flood = writes(75_000, 256, 100);
        assertThat(problems(workload(suspect(flood), new ClientLoad(second, flood, 0, PREFIX, null, null), NEIGHBOUR)))
                .extracting(ClientFinding::client).containsExactlyInAnyOrder(SUSPECT, second);
        Load busy = writes(75_000, 256, 9);
        assertThat(problems(workload(suspect(busy), new ClientLoad(second, busy, 0, PREFIX, null, null), NEIGHBOUR))).isEmpty();
    }

    @Test
    void sortedRangesWithSmallResponsesAreHeavyIfTheyTakeTime() {
        Load scanned = new Load(Load.NONE.calls(), 0, 0, 0, 0, 100_000_000);
        assertThat(only(CauseCode.HEAVY_READS, workload(suspect(reads(1_000, 100, 600).plus(scanned)), NEIGHBOUR)).sentence())
                .contains("10000000 keys per second of \"/registry/events/web/\"").endsWith("100 % of the load");
        assertThat(problems(workload(suspect(reads(1_000, 100, 1).plus(scanned)), NEIGHBOUR))).as("ended early by a limit").isEmpty();
    }

    @Test
    void floodOfFewLargeWritesIsFound() {
        only(CauseCode.WRITE_FLOOD, workload(suspect(writes(600, 500_000, 100)), NEIGHBOUR));
    }

    @Test
    void clientWithoutNeighboursNeedsALongerBacklog() {
        assertThat(problems(workload(suspect(writes(80_000, 256, 8))))).isEmpty();
        only(CauseCode.WRITE_FLOOD, workload(suspect(writes(80_000, 256, 100))));
    }

    @Test
    void busyClientsWithoutABacklogGetNoBlame() {
        assertThat(problems(workload(suspect(writes(200_000, 256, 1)), NEIGHBOUR))).isEmpty();
        assertThat(problems(workload(suspect(reads(400_000, 256, 2)), NEIGHBOUR))).isEmpty();
        assertThat(problems(workload(suspect(reads(10_000, 100_000, 1)), NEIGHBOUR))).isEmpty();
    }

    @Test
    void backlogBehindASlowDiskIsNoFlood() {
        assertThat(problems(workload(suspect(writes(2_000, 256, 900)), NEIGHBOUR))).isEmpty();
    }

    @Test
    void repeatedLargeRangeIsFoundButASingleOneIsNot() {
        assertThat(only(CauseCode.HEAVY_READS, workload(suspect(reads(30, 20 << 20, 300)), NEIGHBOUR)).sentence())
                .contains("reads 60.0 MiB per second from \"/registry/events/web/\"");
        assertThat(problems(workload(suspect(reads(3, 5 << 20, 50))))).isEmpty();
        assertThat(problems(workload(suspect(reads(1, 500 << 20, 3_000)), NEIGHBOUR))).isEmpty();
    }

    @Test
    void watchesAreALeakIfTheyAreVeryManyOrFillTheirMemory() {
        assertThat(problems(workload(counts(List.of(), watcher(5_000)), 5, 0))).isEmpty();
        only(CauseCode.WATCH_LEAK, workload(counts(List.of(), watcher(5_000)), 80, 0));
        assertThat(only(CauseCode.WATCH_LEAK, workload(watcher(45_000)), workload(watcher(40_000))).sentence())
                .contains("holds 85000 watches on \"/registry/events/web/\"");
    }

    @Test
    void manyWatchesThatDoNotGrowAreNoLeak() {
        assertThat(problems(workload(new ClientLoad(SUSPECT, Load.NONE, 20_000, null, null, PREFIX)))).isEmpty();
    }

    @Test
    void adviceSaysIfItWouldLimitOthers() {
        ClientLoad sibling = new ClientLoad(new ClientId(SUSPECT.name(), "importer/2.0"), writes(10, 10, 1), 0, null, null, null);
        assertThat(next(floodOf(SUSPECT, "jobs/"), sibling))
                .endsWith("which also limits other clients with that name");
    }

    @Test
    void workingLimitIsListedButLeavesTheClusterHealthy() {
        for (String code : List.of("rate_limited", "too_many_watches", "quota_exceeded")) {
            Diagnosis diagnosis = diagnose(new EvidenceBuilder(1), workload(refused(50, 50, code)));
            assertThat(diagnosis.healthy()).isTrue();
            assertThat(diagnosis.causes().getLast().sentence()).contains("importer", "is held back by a limit (" + code + ")");
        }
    }

    @Test
    void floodThatHasMetItsLimitGetsNoFurtherAdvice() {
        Load load = writes(80_000, 256, 100).plus(refused(50, 50, "rate_limited").load());
        assertThat(problems(workload(new ClientLoad(SUSPECT, load, 0, PREFIX, "rate_limited", null)))).isEmpty();
    }

    private static Diagnosis diagnose(EvidenceBuilder leader, Workload workload) {
        return Why.diagnose(new ClusterEvidence(
                List.of(leader.evidence().withUsage(workload), new EvidenceBuilder(2).evidence(), new EvidenceBuilder(3).evidence()),
                List.of()),
                new Why.WhyQuestion.Newest());
    }

    @Test
    void leasesAreALeakOnlyWithoutKeys() {
        ClientsResponse grants = counts(List.of(), suspect(new Load(new Load.Calls(30_000, 30_000, 0, 0, 0), 0, 0, 0, 30_000, 0)));
        assertThat(problems(workload(grants, 0, 0))).isEmpty();
        only(CauseCode.LEASE_LEAK, workload(grants, 0, 29_000));
        assertThat(problems(workload(counts(List.of(), NEIGHBOUR), 0, 29_000))).as("a member that granted none").isEmpty();
    }

    @Test
    void keyIsHotOnlyIfManyComparesFail() {
        Bytes key = Bytes.utf8("counter");
        ClientLoad writer = suspect(writes(4_000, 10, 1));
        assertThat(problems(workload(counts(List.of(new HotKey(key, 20, SUSPECT, 2)), writer), 0, 0))).isEmpty();
        assertThat(only(CauseCode.HOT_KEY, workload(counts(List.of(new HotKey(key, 3_000, SUSPECT, 2)), writer), 0, 0)).sentence())
                .startsWith("300 compares per second fail on one key: \"counter\", 75 % of all requests");
    }

    @Test
    void hotKeyIsAlsoReportedToACallerWhoMayNotReadIt() {
        ClientsResponse counts = counts(List.of(new HotKey(Bytes.utf8("secret"), 3_000, SUSPECT, 2)), suspect(writes(4_000, 10, 1)));
        assertThat(only(CauseCode.HOT_KEY, workload(counts.masked(_ -> false, _ -> false), 0, 0)).sentence())
                .startsWith("300 compares per second fail on one key, 75 %");
    }

    @Test
    void refusalsCountOnlyIfTheyAreTheClientsFault() {
        assertThat(only(CauseCode.REQUESTS_REFUSED, workload(refused(50, 50, "permission_denied"))).next()).contains("roles");
        assertThat(problems(workload(refused(50, 10, "permission_denied")))).isEmpty();
        assertThat(problems(workload(refused(2, 2, "unauthenticated")))).isEmpty();
        for (String code : List.of("no_leader", "timeout", "store_full", "overloaded", "code_of_a_later_release")) {
            assertThat(problems(workload(refused(50, 50, code)))).as(code).isEmpty();
        }
    }

    @Test
    void clientThatRetriesSlowlyIsFoundByItsHour() {
        only(CauseCode.REQUESTS_REFUSED, new Workload(counts(List.of(), refused(1, 1, "unauthenticated")),
                counts(List.of(), refused(30, 30, "unauthenticated")), 0, 0, null, null, null));
    }

    @Test
    void namesCannotEscapeFromTheSentenceOrTheCommand() {
        ClientId hostile = new ClientId("x\u001b[2J\n", "$(reboot)");
        ClientFinding flood = problems(workload(new ClientLoad(hostile, writes(80_000, 256, 100), 0, Bytes.utf8("a\r/"), null, null)))
                .getFirst();
        assertThat(flood.sentence()).startsWith("client \"x\\x1b[2J\\n\"").contains("\"a\\r/\"");
        assertThat(flood.next()).endsWith("--client NAME --agent AGENT --rate 1000'");
    }

    @Test
    void clientComesBeforeTheMemoryThatItUses() {
        EvidenceBuilder leader = new EvidenceBuilder(1);
        leader.cpu = new Evidence.Cpu(0, 0, 0, 4_000, 0, 0, 0, 90, null);
        Diagnosis diagnosis = diagnose(leader, workload(suspect(reads(30, 20 << 20, 300))));
        assertThat(diagnosis.causes()).extracting(Cause::code).startsWith(CauseCode.HEAVY_READS).contains(CauseCode.MEMORY_SHORT);
        assertThat(diagnosis.healthy()).isFalse();
    }
}
