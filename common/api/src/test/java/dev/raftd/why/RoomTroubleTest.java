package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.api.ApiJson;
import dev.raftd.api.Bytes;
import dev.raftd.api.Capacity;
import dev.raftd.api.ClientId;
import dev.raftd.api.ClientRoom;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.ClientsResponse.ClientLoad;
import dev.raftd.api.EarlyCompaction;
import dev.raftd.api.Load;
import dev.raftd.api.Workload;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RoomTroubleTest {
    private static final ClientId CLIENT = new ClientId("10.0.0.7", "");
    private static final ClientsResponse IDLE = watches(0);

    private static ClientsResponse watches(long count) {
        Load load = new Load(Load.NONE.calls(), 0, 0, count, 0, 0);
        List<ClientLoad> rows = count == 0 ? List.of() : List.of(new ClientLoad(CLIENT, load, count, null, null, Bytes.utf8("k")));
        return new ClientsResponse(List.of(1L), List.of(), 10_000, load, count, 0, rows, List.of(), List.of(), false);
    }

    private static Workload room(String limit, long used, long max, ClientRoom.Holder largest) {
        return new Workload(IDLE, IDLE, 0, 0, null, new ClientRoom(1, limit, used, max, largest), null);
    }

    private static Workload compacted(long revision, String limit, boolean underKubernetes) {
        return new Workload(IDLE, IDLE, 0, 0, null, null, new EarlyCompaction(revision, limit, 200 << 20, underKubernetes));
    }

    private static Diagnosis diagnose(Workload workload) {
        return Why.diagnose(new ClusterEvidence(List.of(new EvidenceBuilder(1).evidence().withUsage(workload),
                new EvidenceBuilder(2).evidence(), new EvidenceBuilder(3).evidence()), List.of()), new Why.WhyQuestion.Newest());
    }

    private static List<Cause> causes(Diagnosis diagnosis, CauseCode code) {
        return diagnosis.causes().stream().filter(cause -> cause.code() == code).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {ClientRoom.MEMORY, ClientRoom.CONNECTIONS, ClientRoom.PER_ADDRESS})
    void aLimitIsAProblemFromEightyPercent(String limit) {
        assertThat(diagnose(room(limit, 799, 1_000, null))).isEqualTo(diagnose(new Workload(IDLE, IDLE, 0, 0, null, null, null)));
        Diagnosis diagnosis = diagnose(room(limit, 800, 1_000, null));
        assertThat(diagnosis.healthy()).isFalse();
        assertThat(diagnosis.first().code()).isEqualTo(CauseCode.CONNECTIONS_SHORT);
    }

    @Test
    void theCauseNamesTheLimitAndTheLargestClient() {
        Cause memory = diagnose(room(ClientRoom.MEMORY, 90 << 20, 100 << 20, new ClientRoom.Holder(CLIENT, 0, 9_000, 1))).first();
        assertThat(memory.sentence()).isEqualTo("member 1 uses 90 % of its 100.0 MiB for connections and watches; "
                + "client \"10.0.0.7\" holds the most: 9000 streams, 1 watch");
        assertThat(memory.next()).endsWith("a larger heap (RAFTD_JAVA_OPTS=-Xmx...)");

        Cause connections = diagnose(room(ClientRoom.CONNECTIONS, 80, 100, new ClientRoom.Holder(CLIENT, 70, 0, 0))).first();
        assertThat(connections.sentence())
                .isEqualTo("member 1 uses 80 % of its --max-connections of 100; client \"10.0.0.7\" holds the most: 70 connections");
        assertThat(connections.next()).endsWith("a larger --max-connections, and 'ulimit -n' above it");
    }

    @ParameterizedTest
    @CsvSource({"4999, 0", "5000, 1"})
    void manyStreamsAreARemarkThatLeavesTheClusterHealthy(long streams, int remarks) {
        Workload workload = room(ClientRoom.MEMORY, 10, 100, new ClientRoom.Holder(CLIENT, 0, streams, 0));
        Diagnosis diagnosis = diagnose(workload);
        assertThat(diagnosis.healthy()).isTrue();
        assertThat(causes(diagnosis, CauseCode.CONNECTIONS_SHORT)).hasSize(remarks)
                .allSatisfy(cause -> assertThat(cause.sentence()).endsWith("client \"10.0.0.7\" holds the most: 5000 streams"));
        assertThat(ClientTrouble.incidents(List.of(workload))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anEarlyCompactionIsAProblemOnlyUnderKubernetes(boolean underKubernetes) {
        Workload workload = compacted(7, Capacity.QUOTA, underKubernetes);
        Diagnosis diagnosis = diagnose(workload);
        assertThat(diagnosis.healthy()).isEqualTo(!underKubernetes);
        assertThat(causes(diagnosis, CauseCode.COMPACTED_EARLY)).extracting(Cause::sentence).containsExactly(
                "the leader compacted the history early, at revision 7: old versions took 200.0 MiB, which is too much for the quota");
        assertThat(ClientTrouble.incidents(List.of(workload))).extracting(ClientFinding::code).containsExactly(CauseCode.COMPACTED_EARLY);
    }

    @ParameterizedTest
    @CsvSource({"quota, --quota", "index, --index-limit"})
    void theNewestCompactionOfAllMembersNamesTheOptionToRaise(String limit, String option) {
        assertThat(ClientTrouble.problems(List.of(compacted(9, limit, true), compacted(7, Capacity.QUOTA, true)))).singleElement()
                .satisfies(finding -> {
                    assertThat(finding.sentence()).contains("at revision 9");
                    assertThat(finding.next()).contains(option);
                });
    }

    @ParameterizedTest
    @CsvSource({"20000, false", "10001, false", "10000, true", "1, true"})
    void watchesOnTheirOwnConnectionsAreNoLeak(long connections, boolean isLeak) {
        ClientRoom room = new ClientRoom(1, ClientRoom.MEMORY, 10, 100, new ClientRoom.Holder(CLIENT, connections, 0, 20_000));
        Workload workload = new Workload(watches(20_000), watches(20_000), 10, 0, null, room, null);
        assertThat(ClientTrouble.problems(List.of(workload))).extracting(ClientFinding::code)
                .isEqualTo(isLeak ? List.of(CauseCode.WATCH_LEAK) : List.of());
    }

    @Test
    void theEvidenceInAnOldBundleLacksBothFields() throws IOException {
        Workload current = new Workload(IDLE, IDLE, 0, 0, null,
                new ClientRoom(1, ClientRoom.MEMORY, 90, 100, new ClientRoom.Holder(CLIENT, 1, 2, 3)),
                new EarlyCompaction(7, Capacity.INDEX, 1_000, true));
        ObjectNode json = ApiJson.lenient().valueToTree(current);
        assertThat(ApiJson.lenient().treeToValue(json, Workload.class)).isEqualTo(current);

        Workload older = ApiJson.lenient().treeToValue(json.remove(List.of("room", "earlyCompaction")), Workload.class);
        assertThat(older).isEqualTo(new Workload(IDLE, IDLE, 0, 0, null, null, null));
        assertThat(diagnose(older).healthy()).isTrue();
        assertThat(ClientTrouble.problems(List.of(older, current))).extracting(ClientFinding::code)
                .containsExactly(CauseCode.CONNECTIONS_SHORT, CauseCode.COMPACTED_EARLY);
    }
}
