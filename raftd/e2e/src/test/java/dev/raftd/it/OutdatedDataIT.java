package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Paths;
import dev.raftd.api.RangeResponse;
import dev.raftd.server.base.exit.ExitStatus;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Members and tools do not pass off data as current if they have evidence that it is not. Doubt alone stops nothing.
@Tag("full")
@Tag("soak-backup")
@Timeout(600)
final class OutdatedDataIT {
    private static final long STEP = 1_000_000_000;

    private final List<String> urls = Machines.urls(3);
    private final List<String> production = urls.subList(0, 1);
    private final List<String> staging = urls.subList(1, 2);
    private final Path archive;
    private final String backupTo;
    @AutoClose
    private final Machines machines;

    OutdatedDataIT(@TempDir Path dir) {
        machines = new Machines(dir);
        archive = dir.resolve("archive");
        backupTo = "--backup-to=" + archive;
    }

    private static long revision(Member member) throws IOException {
        member.awaitStartOrExit();
        return member.awaitRead(Paths.KV, RangeResponse.class).revision();
    }

    private void archiveAndStop(Member member, String key) throws Exception {
        machines.write(member, key);
        long revision = revision(member);
        machines.await("the archive", () -> member.status().backup().revision() >= revision);
        member.stop();
    }

    private Member foundProduction() throws Exception {
        Member member = machines.found(production, backupTo).getFirst();
        archiveAndStop(member, "early");
        return member;
    }

    private static String restore(String source, int directory, List<String> cluster) {
        return "raftd restore " + source + " --name m1 --data-dir 'data " + directory + "' --initial-cluster m1=" + cluster.getFirst();
    }

    private static Stream<String> watch(HttpClient http, Member member) throws IOException, InterruptedException {
        HttpResponse<Stream<String>> response = http.send(
                HttpRequest.newBuilder(URI.create(member.clientUrl + Paths.WATCH + "?key=kept")).build(),
                HttpResponse.BodyHandlers.ofLines());
        assertThat(response.statusCode()).isEqualTo(200);
        return response.body();
    }

    private static void assertServesOnlySerializableReads(Member member) throws IOException, InterruptedException {
        assertThat(Stream.of(member.get(Paths.KV + "/kept"), member.get("/health"), member.get("/readyz"), member.get(Paths.SNAPSHOT)))
                .allMatch(response -> response.statusCode() == 503);
        assertThat(Stream.of(member.get(Paths.KV + "/kept?serializable=true"), member.get("/livez"), member.get(Paths.MEMBERS)))
                .allMatch(response -> response.statusCode() == 200);
    }

    @Test
    @Tag("gate")
    void aRollbackStopsServiceUntilItIsAcceptedAndNoRevisionIsUsedTwice() throws Exception {
        Member member = foundProduction();
        machines.shell("cp -a 'data 1' earlier");
        member.start();
        archiveAndStop(member, "lost");
        machines.shell("rm -r 'data 1'; mv earlier 'data 1'");

        member.start();
        member.awaitStartOrExit();
        assertThat(member.put("new", "early", "first").body()).as("the very first request").contains("rolled_back");
        machines.awaitWhy(List.of(member), "rolled_back", "raftctl backup clear-alarm");

        assertServesOnlySerializableReads(member);
        assertThat(member.put("new", "refused", "new").body()).contains("rolled_back", "raftctl backup clear-alarm");
        assertThat(member.post(Paths.TXN, "{\"then\":[{\"get\":\"kept\"}]}").body()).contains("rolled_back");
        member.stop();
        machines.shell("mv archive unmounted");
        member.start();
        machines.await("the stored verdict", () -> member.hasStarted() && member.get(Paths.KV + "/kept").body().contains("rolled_back"));

        machines.shell("raftctl backup clear-alarm -e " + member.clientUrl);

        assertThat(revision(member)).isEqualTo(4 + STEP);
        assertThat(member.get(Paths.KV + "/kept?revision=4").body()).contains("revision_compacted");
        assertThat(member.put("new", "accepted", "later").statusCode()).isEqualTo(200);
        assertThat(member.get("/readyz").statusCode()).isEqualTo(200);
    }

    @Test
    @Tag("gate")
    void anEmptyVolumeBesideItsArchiveFoundsNoClusterUntilItIsRestoredOrTold() throws Exception {
        Member member = foundProduction();
        machines.shell("rm -r 'data 1'");

        member.start();

        assertThat(member.awaitExit()).isEqualTo(ExitStatus.OTHER_IDENTITY);
        String advice = member.output();
        assertThat(advice).contains("data_missing", "founds no other");
        machines.follow(advice, "raftd restore");
        member.start();
        machines.awaitKey(member, "early");
        member.kill();
        machines.shell("rm -r 'data 1'");
        machines.follow(advice, "raftd recover start-empty");
        member.start();
        assertThat(revision(member)).isOne();
    }

    @Test
    void anArchiveThatIsAnothersUnreadableOrEmptyStopsNoMember() throws Exception {
        Member member = foundProduction();
        Member other = machines.start(1, machines.data(2), staging, backupTo, "--initial-cluster-token=staging");
        machines.write(other, "test");
        other.kill();

        machines.shell("mv archive unmounted; mkdir archive; touch archive/timelines");
        member.start();
        machines.write(member, "unreadable");
        member.kill();
        machines.shell("rm -r 'data 1'");
        member.start();
        machines.write(member, "founded");
        member.kill();

        machines.shell("rm -r 'data 1' archive; mkdir archive");
        member.start();
        machines.write(member, "first");
    }

    @Test
    void aFounderThatStartsLateJoinsBesideTheArchiveOfTheOthers() throws Exception {
        Member first = machines.start(1, urls, backupTo);
        Member second = machines.start(2, urls, backupTo);
        machines.write(first, "kept");
        machines.await("the archive", () -> first.status().backup().revision() > 1 || second.status().backup().revision() > 1);

        machines.awaitKey(machines.start(3, urls, backupTo), "kept");
    }

    @Test
    void aMemberRestoresAFileAfterTheOthersHaveStarted() throws Exception {
        Member old = machines.start(1, machines.data(4), production);
        machines.write(old, "kept");
        machines.shell("raftctl snapshot save file.snap -e " + old.clientUrl);
        old.kill();
        String restore = "raftd restore file.snap --backup-to archive --name m%1$d --data-dir 'data %1$d' --initial-cluster m1="
                + urls.get(0) + ",m2=" + urls.get(1) + ",m3=" + urls.get(2);
        machines.shell(restore.formatted(1) + "; " + restore.formatted(2));
        Member first = machines.start(1, urls, backupTo);
        Member second = machines.start(2, urls, backupTo);
        machines.write(first, "new");
        machines.await("the archive", () -> Math.max(first.status().backup().revision(), second.status().backup().revision()) > STEP + 2);

        machines.shell(restore.formatted(3));

        machines.awaitKey(machines.start(3, urls, backupTo), "new");
    }

    @Test
    void aRestoreAsksForTheTimelineAfterARehearsal() throws Exception {
        Member member = foundProduction();
        machines.shell("rm -r 'data 1'; " + restore("archive", 2, staging) + " --initial-cluster-token staging");
        archiveAndStop(machines.start(1, machines.data(2), staging, backupTo), "test");

        String refusal = machines.shell("! " + restore("archive", 1, production) + " 2>&1");

        assertThat(machines.data(1)).doesNotExist();
        machines.shell(restore("archive", 3, staging));
        machines.shell(restore("archive", 1, production) + refusal.replaceFirst("(?s).*add( --timeline \\w+) for an earlier.*", "$1"));
        member.start();
        machines.awaitKey(member, "early");
        assertThat(member.get(Paths.KV + "/test").statusCode()).isEqualTo(404);
        assertThat(revision(member)).isGreaterThan(2 * STEP);
    }

    @Test
    void aSecondRestoreOfAFileNamesTheStepThatPassesTheFirst() throws Exception {
        Member member = machines.found(production).getFirst();
        machines.shell("raftctl snapshot save file.snap -e " + member.clientUrl);
        member.kill();
        String restore = restore("file.snap", 1, production) + " --set-aside";
        machines.shell(restore + "; " + restore);
        member.start();
        machines.write(member, "seen");
        member.kill();

        String refusal = machines.shell("! " + restore + " 2>&1");

        assertThat(refusal).contains("nothing was changed", "--bump-revision " + 2 * STEP);
        member.start();
        machines.awaitKey(member, "seen");
        member.kill();
        machines.shell(restore + " --bump-revision " + 2 * STEP);
        member.start();
        assertThat(revision(member)).isEqualTo(2 + 2 * STEP);
    }

    @Test
    void aSecondForcedClusterPassesTheFirst() throws Exception {
        machines.found(urls).forEach(Member::kill);
        machines.shell("cp -a 'data 1' earlier");
        Member member = machines.start(1, urls, "--force-new-cluster");
        machines.write(member, "seen");
        member.kill();
        machines.shell("raftd recover set-aside 'data 1'; cp -a earlier/. 'data 1'");

        member.start();

        assertThat(revision(member)).isGreaterThan(2 * STEP);
    }

    @Test
    void aSnapshotNeedsAQuorumUnlessItIsARescue() throws Exception {
        List<Member> members = machines.found(urls);
        Member cutOff = members.getFirst();
        members.get(1).kill();
        members.get(2).kill();
        String save = "raftctl --timeout 3s snapshot save file.snap -e " + cutOff.clientUrl;

        assertThat(machines.shell("! " + save + " 2>&1; test ! -e file.snap")).contains("--serializable");

        assertThat(machines.shell(save + " --serializable")).contains("keys 1");
    }

    @Test
    void aCopyThatStopsEndsItsWatchesAndIsNotReady() throws Exception {
        Member source = machines.found(production).getFirst();
        Member copy = machines.start(1, machines.data(2), staging, "--follow=" + source.clientUrl);
        machines.awaitKey(copy, "kept");
        assertThat(copy.get("/readyz").statusCode()).isEqualTo(200);

        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
                Stream<String> events = watch(http, copy)) {
            source.kill();
            machines.shell("rm -r 'data 1'");
            source.start();

            assertThat(events.toList()).as("the lines until the end").isNotEmpty();
        }

        assertThat(copy.get(Paths.WATCH + "?key=kept").body()).contains("copy_stopped");
        assertServesOnlySerializableReads(copy);
    }
}
