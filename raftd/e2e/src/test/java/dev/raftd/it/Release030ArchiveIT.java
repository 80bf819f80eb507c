package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The programs open every kind of file that release 0.3.0 wrote. The archive's `README.txt` describes them.
@Tag("full")
@Tag("gate")
final class Release030ArchiveIT extends ArchivedMembers {
    /// A key as `expected.json` describes it.
    record Digest(String key, String sha256, long createRevision, long modRevision, long version, long lease) {
        static Digest of(KeyValue kv) throws NoSuchAlgorithmException {
            String sha256 = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(kv.value().array()));
            String key = Base64.getEncoder().encodeToString(kv.key().array());
            return new Digest(key, sha256, kv.createRevision(), kv.modRevision(), kv.version(), kv.lease());
        }
    }

    private Path data;
    private JsonNode expected;

    @BeforeEach
    void unpackRelease() throws IOException {
        data = unpack("c64250f6");
        expected = Member.JSON.readTree(data.resolve("expected.json").toFile());
    }

    private String file(String name) {
        return data.resolve(name).toString();
    }

    private static List<Digest> keys(Member member, String parameters) throws Exception {
        List<Digest> keys = new ArrayList<>();
        for (String page = ""; page != null;) {
            JsonNode response = member.awaitRead("/v1/kv?prefix=" + parameters + page, JsonNode.class);
            for (JsonNode kv : response.get("kvs")) {
                keys.add(Digest.of(Member.JSON.convertValue(kv, KeyValue.class)));
            }
            page = response.hasNonNull("next") ? "&page=" + response.get("next").asText() : null;
        }
        return keys;
    }

    private Digest[] expectedKeys(String moment) {
        return Member.JSON.convertValue(expected.get(moment).get("kvs"), Digest[].class);
    }

    /// Leaves the member logged in as root.
    private void assertStore(Member member, String moment) throws Exception {
        assertThat(member.get("/v1/kv/app/257").statusCode()).isEqualTo(401);
        member.logIn("alice", "alice-pw");
        assertThat(member.awaitRead("/v1/kv/app/257", JsonNode.class).findPath("value").asText()).isEqualTo("b".repeat(257));
        assertThat(member.get("/v1/kv/leased").statusCode()).isEqualTo(403);
        member.logIn("root", "root-pw");
        assertThat(keys(member, "")).containsExactly(expectedKeys(moment));
        assertThat(member.status().store().revision()).isEqualTo(expected.get(moment).get("revision").asLong());
        assertThat(member.awaitRead("/v1/leases", JsonNode.class).findValues("id"))
                .containsExactlyInAnyOrderElementsOf(expected.get(moment).get("leases"));
        assertThat(keys(member, "&revision=" + expected.at("/middle/revision"))).as("the history").containsExactly(expectedKeys("middle"));
    }

    private static JsonNode limits(Member member) throws IOException {
        return member.awaitRead("/v1/limits", JsonNode.class);
    }

    private long archivedIndex() throws IOException, InterruptedException {
        return Member.JSON.readTree(run("raftctl", "-e", members.getFirst().clientUrl, "--user", "root:root-pw", "--timeout", "2m", "-o",
                "json", "backup", "list")).at("/ranges/0/to/index").asLong();
    }

    @Test
    void theClusterOpensWholeAndContinuesItsArchive() throws Exception {
        for (int id = 1; id <= 3; id++) {
            start(id, data.resolve("m" + id), 25_400 + 10 * id, 25_401 + 10 * id, "--backup-to", file("archive"));
        }
        for (Member member : members) {
            awaitHealthy(member);
            assertThat(member.output()).contains("loaded the index file");
            assertStore(member, "end");
            assertThat(limits(member)).isEqualTo(expected.get("limits"));
        }
        Member member = members.getFirst();
        assertThat(Member.JSON.readTree(member.put("idem", "once", "early").body())).isEqualTo(expected.get("retry"));

        long index = Member.JSON.readTree(member.put("new", "value", "late").body()).required("index").asLong();
        RealCluster.await("the stores to agree", () -> member.status().store().agreedIndex() >= index, member::output);
        RealCluster.await("the archive", () -> archivedIndex() >= index, member::output);
        List<Digest> keys = keys(member, "");
        members.forEach(Member::kill);
        run("raftd", "backup", "verify", file("archive"));
        Member restored = createCluster("restore", file("archive"));
        restored.logIn("root", "root-pw");
        assertThat(keys(restored, "")).isEqualTo(keys);
    }

    @ParameterizedTest
    @CsvSource({"backup.snap, backup, true", "backup-etcd.db, backup, false", "archive, end, true"})
    void aBackupIsRestored(String source, String moment, boolean hasLimits) throws Exception {
        Member member = createCluster("restore", file(source), "--bump-revision", "0");
        assertStore(member, moment);
        assertThat(limits(member)).isEqualTo(hasLimits ? expected.get("limits") : Member.JSON.readTree("{\"limits\":[]}"));
    }

    @Test
    void anEarlierRevisionOfTheArchiveIsRestored() throws Exception {
        String revision = expected.at("/middle/revision").asText();
        assertStore(createCluster("restore", file("archive"), "--to-revision", revision, "--bump-revision", "0"), "middle");
    }

    @Test
    void aMemberIsRecovered() throws Exception {
        run("raftd", "log", "verify", "--data-dir", file("m1"));
        Member member = createCluster("recover", "apply", "--as-new-cluster", "--from", file("m1"), "--i-accept-two-clusters",
                "--bump-revision", "0");
        assertStore(member, "end");
        assertThat(limits(member)).isEqualTo(expected.get("limits"));
    }

    @Test
    void theRecordingReplaysWithoutADifference() throws Exception {
        assertThat(run("raftctl", "replay", file("m1.rec"), "--check", "-o", "json")).startsWith("{\"same\":true");
    }

    @Test
    void theExportIsImported() throws Exception {
        try (Member member = Member.alone(dir, Map.of(), RealCluster.STEADY.toArray(String[]::new))) {
            member.start();
            awaitHealthy(member);
            run("raftctl", "-e", member.clientUrl, "--timeout", "2m", "import", file("export.jsonl"));
            assertThat(run("raftctl", "-e", member.clientUrl, "--timeout", "2m", "export", "app/"))
                    .isEqualTo(Files.readString(data.resolve("export.jsonl")));
        }
    }
}
