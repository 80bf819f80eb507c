package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.api.FollowStatus;
import dev.raftd.server.store.kv.FormatLevel;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The programs open the two clusters that each release from 0.4.0 on wrote. The `README.txt` of its archive describes them.
@Tag("gate")
@ParameterizedClass
@CsvSource({"cb02a0aa, 2423939eed9b92a7", "333e6a78, 4efeb9f56426cc91", "5376a700, 6f2ba871b1556799"})
final class ReleasedTimelinesIT extends ArchivedMembers {
    private final String commit;
    private final String firstTimeline;
    private Path data;
    private JsonNode expected;

    ReleasedTimelinesIT(String commit, String firstTimeline) {
        this.commit = commit;
        this.firstTimeline = firstTimeline;
    }

    @BeforeEach
    void unpackRelease() throws IOException {
        data = unpack(commit);
        expected = Member.JSON.readTree(data.resolve("expected.json").toFile());
    }

    private String file(String name) {
        return data.resolve(name).toString();
    }

    private static ObjectNode values(Member member) throws IOException {
        JsonNode response = member.awaitRead("/v1/kv?prefix=&limit=1000", JsonNode.class);
        ObjectNode values = Member.JSON.createObjectNode();
        response.get("kvs").forEach(kv -> values.set(kv.get("key").asText(), kv.get("value")));
        return values;
    }

    @Test
    void theRestoredClusterOpensWholeAndKeepsBothTimelines() throws Exception {
        for (int id = 1; id <= 3; id++) {
            start(id, data.resolve("timelines/" + id), 25_600 + 10 * id, 25_601 + 10 * id, "--backup-to", file("timelines/archive"));
        }
        assertOpen("timelines");
        assertArchiveContinues("timelines");

        Member earlier = createCluster("restore", file("timelines/archive"), "--timeline", firstTimeline, "--to-revision",
                expected.at("/timelines/lostRevision").asText());
        assertThat(values(earlier)).isEqualTo(expected.at("/timelines/lostKeys"));
    }

    @Test
    void theSwitchedCopyOpensWholeAndAcceptsWrites() throws Exception {
        start(1, data.resolve("switched/1"), 25_660, 25_661, "--backup-to", file("switched/archive"));
        assertOpen("switched");
        assertThat(members.getFirst().status().follow().state()).isEqualTo(FollowStatus.PROMOTED);
        assertArchiveContinues("switched");
    }

    @ParameterizedTest
    @CsvSource({"timelines, backup.snap", "timelines, archive", "switched, archive"})
    void aBackupIsRestored(String cluster, String source) throws Exception {
        assertThat(values(createCluster("restore", file(cluster + "/" + source)))).isEqualTo(expected.get(cluster).get("keys"));
    }

    private void assertOpen(String cluster) throws Exception {
        for (Member member : members) {
            awaitHealthy(member);
            assertThat(values(member)).isEqualTo(expected.get(cluster).get("keys"));
            RealCluster.await("the current level", () -> member.status().format().level() == FormatLevel.WRITTEN_MIN, member::output);
        }
    }

    /// Ends the members.
    private void assertArchiveContinues(String cluster) throws Exception {
        Member first = members.getFirst();
        long index = Member.JSON.readTree(first.put("new", "value", "new").body()).required("index").asLong();
        RealCluster.await("the archive", () -> isArchived(index), () -> Member.outputs(members));
        String timeline = "";
        for (Member member : members) {
            timeline = member.get("/v1/status", JsonNode.class).at("/backup/timeline").asText(timeline);
        }
        members.forEach(Member::kill);

        run("raftd", "backup", "verify", file(cluster + "/archive"));
        ObjectNode keys = expected.get(cluster).get("keys").deepCopy();
        // at other URLs, the last timeline is not evident
        assertThat(values(createCluster("restore", file(cluster + "/archive"), "--timeline", timeline)))
                .isEqualTo(keys.put("new", "value"));
    }

    private boolean isArchived(long index) throws IOException, InterruptedException {
        for (Member member : members) {
            if (member.get("/v1/status", JsonNode.class).at("/backup/index").asLong() >= index) {
                return true;
            }
        }
        return false;
    }
}
