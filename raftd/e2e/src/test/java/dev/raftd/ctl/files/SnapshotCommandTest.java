package dev.raftd.ctl.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.service.SnapshotClient;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.GlobalOptions;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.Session;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.SnapshotEncoder;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import dev.raftd.server.store.log.SnapshotWriter;
import dev.raftd.simulation.disk.SimDisk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import mockwebserver3.MockResponse;
import mockwebserver3.SocketEffect;
import okio.Buffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Saves and verifies snapshot files that raftd wrote.
class SnapshotCommandTest {
    private static final String GET = "GET /v1/snapshot";
    private static final byte[] SNAPSHOT = snapshot(40);

    @TempDir
    private Path dir;

    private final FakeMember member = new FakeMember();

    @AfterEach
    void close() {
        member.close();
    }

    /// A snapshot file written by the code of a member.
    private static byte[] snapshot(int keys) {
        KvStore store = new KvStore();
        for (int i = 1; i <= keys; i++) {
            KeyWrite put = KeyWrite.put(Bytes.utf8("key" + i), Bytes.of(new byte[10_000]), KeyWrite.UNCONDITIONAL);
            store.apply(
                    new Entry(3, i, EntryType.NORMAL, CommandCodec.encode(new Proposal(new ProposalOrigin(1, 1, i), null, put.command()))));
        }
        SimDisk disk = new SimDisk();
        DataDir data = DataDir.open(disk, new Identity(1, 0xc0ffee));
        CrashRecovery.Recovered fresh = CrashRecovery.open(data, new LogConfig(4096, 0, 0));
        try (SnapshotWriter writer = fresh.snapshots().begin(new SnapshotMetadata(ConfState.of(List.of(1L, 2L, 3L)), keys, 3))) {
            store.publish();
            SnapshotEncoder.encode(store.view(), writer);
            writer.commit();
        }
        return disk.subdirectory("snap").contents().values().iterator().next();
    }

    private static MockResponse.Builder response(byte[] bytes) {
        return new MockResponse.Builder().code(200).setHeader("Content-Type", "application/octet-stream").body(new Buffer().write(bytes));
    }

    private static MockResponse whole(byte[] bytes) {
        return response(bytes).build();
    }

    /// Announces the complete length, but closes the connection after some bytes.
    private static MockResponse cut(int bytes) {
        return response(Arrays.copyOf(SNAPSHOT, bytes)).setHeader("Content-Length", SNAPSHOT.length)
                .onResponseEnd(SocketEffect.ShutdownConnection.INSTANCE).build();
    }

    /// A partial response that announces everything after `from`, but closes the connection at `to`.
    private static MockResponse rest(int from, int to) {
        return response(Arrays.copyOfRange(SNAPSHOT, from, to)).code(206).setHeader("Content-Length", SNAPSHOT.length - from)
                .setHeader("Content-Range", "bytes " + from + "-" + (SNAPSHOT.length - 1) + "/" + SNAPSHOT.length)
                .onResponseEnd(SocketEffect.ShutdownConnection.INSTANCE).build();
    }

    private static MockResponse tagged(MockResponse response) {
        return response.newBuilder().setHeader("ETag", "\"40-3\"").build();
    }

    private Run save(String... options) {
        return run(Stream.concat(Stream.of("snapshot", "save", dir.resolve("b").toString()), Stream.of(options)).toArray(String[]::new));
    }

    private Run run(String... words) {
        return Ctl.at(member.url()).run(words);
    }

    private List<String> files() throws IOException {
        try (Stream<Path> files = Files.list(dir)) {
            return files.map(f -> f.getFileName().toString()).toList();
        }
    }

    @Test
    void savesAVerifiedSnapshot() throws IOException {
        member.on(GET, whole(SNAPSHOT));
        Run saved = save();
        assertThat(saved).isEqualTo(new Run(0, dir.resolve("b") + ": index 40  term 3  revision 41  keys 40  size " + SNAPSHOT.length
                + "  cluster 0000000000c0ffee  voters 1 2 3  verified\n", ""));
        assertThat(dir.resolve("b")).hasBinaryContent(SNAPSHOT);
        assertThat(files()).containsExactly("b");
        assertThat(Ctl.alone().run("snapshot", "status", dir.resolve("b").toString())).isEqualTo(saved);
        assertThat(run("snapshot", "status", dir.resolve("b").toString(), "-o", "json").out()).contains("\"revision\":41,\"keys\":40");
    }

    @Test
    void syncsTheFileBeforeRenamingItAndTheDirectoryAfterwards() throws Exception {
        member.on(GET, whole(SNAPSHOT));
        Path file = dir.resolve("b");
        List<String> synced = new ArrayList<>();
        LineOutput nowhere = new LineOutput(new PrintStream(OutputStream.nullOutputStream()), false);
        try (Session session = new Session(InputStream.nullInputStream(), nowhere, nowhere, false,
                Map.of("RAFTCTL_ENDPOINTS", member.url()))) {
            Invocation invocation = new Invocation(session, new GlobalOptions(), null);
            new FileDownload(invocation, file, false,
                    channel -> synced.add(channel.size() == SNAPSHOT.length ? "file, named: " + Files.exists(file) : "directory"))
                    .save((cluster, part) -> new SnapshotClient(cluster).download(false, part),
                            (temporary, name) -> SnapshotVerifier.verify(temporary, name, invocation));
        }
        assertThat(synced).containsExactly("file, named: false", "directory");
        assertThat(file).exists();
    }

    @Test
    void replacesAnExistingFileOnlyWithForce() throws IOException {
        member.on(GET, whole(SNAPSHOT));
        Files.writeString(dir.resolve("b"), "mine");
        assertThat(save().status()).isEqualTo(2);
        assertThat(dir.resolve("b")).hasContent("mine");
        assertThat(save("--force").status()).isZero();
        assertThat(dir.resolve("b")).hasBinaryContent(SNAPSHOT);
    }

    @Test
    void restartsAnInterruptedDownload() {
        member.on(GET, cut(100_000)).on(GET, cut(200_000)).on(GET, whole(SNAPSHOT));
        assertThat(save().status()).isZero();
        assertThat(dir.resolve("b")).hasBinaryContent(SNAPSHOT);
    }

    /// The connection breaks more often than raftctl retries. Progress resets the number of attempts.
    @Test
    void resumesAnInterruptedDownload() throws InterruptedException {
        int parts = 8;
        int partBytes = SNAPSHOT.length / parts;
        member.on(GET, tagged(cut(partBytes)));
        for (int i = 1; i < parts - 1; i++) {
            member.on(GET, tagged(rest(i * partBytes, (i + 1) * partBytes)));
        }
        member.on(GET, tagged(rest((parts - 1) * partBytes, SNAPSHOT.length)));
        assertThat(save().status()).isZero();
        assertThat(dir.resolve("b")).hasBinaryContent(SNAPSHOT);
        assertThat(member.requests()).filteredOn(request -> request.getTarget().equals("/v1/snapshot")).hasSize(parts);
        assertThat(member.requests().getLast().getHeaders().get("Range")).startsWith("bytes=");
        assertThat(member.requests().getLast().getHeaders().get("If-Range")).isEqualTo("\"40-3\"");
    }

    @Test
    void restartsADownloadWhoseSnapshotWasReplaced() {
        member.on(GET, tagged(cut(100_000))).on(GET, tagged(whole(SNAPSHOT)));
        assertThat(save().status()).isZero();
        assertThat(dir.resolve("b")).hasBinaryContent(SNAPSHOT);
    }

    @Test
    void doesNotResumeWithAWeakETag() {
        member.on(GET, cut(100_000).newBuilder().setHeader("ETag", "W/\"40-3\"").build()).on(GET, whole(SNAPSHOT));
        assertThat(save().status()).isZero();
        assertThat(member.requests().getLast().getHeaders().get("Range")).isNull();
    }

    @Test
    void rejectsARangeThatStartsElsewhere() throws IOException {
        member.on(GET, tagged(cut(100_000))).on(GET, tagged(rest(200_000, SNAPSHOT.length)));
        assertThat(save().status()).isEqualTo(3);
        assertThat(files()).isEmpty();
    }

    @Test
    void keepsAFileThatAppearsDuringTheDownload() {
        member.on(GET, whole(SNAPSHOT)).when("/v1/snapshot", () -> write(dir.resolve("b"), "mine"));
        assertThat(save().status()).isEqualTo(2);
        assertThat(dir.resolve("b")).hasContent("mine");
    }

    private static void write(Path file, String text) {
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void removesThePartialFileWhenRetriesAreExhausted() throws IOException {
        member.on(GET, cut(100_000));
        Run run = save();
        assertThat(run.status()).isEqualTo(3);
        assertThat(run.err()).startsWith("raftctl: unreachable: the connection to " + member.url() + " broke after ")
                .contains(" of " + SNAPSHOT.length + " bytes: the member closed the connection;");
        assertThat(files()).isEmpty();
    }

    @Test
    void rejectsADamagedDownload() throws IOException {
        byte[] damaged = SNAPSHOT.clone();
        damaged[300_000] ^= 1;
        member.on(GET, whole(damaged));
        Run run = save();
        assertThat(run.status()).isEqualTo(78);
        assertThat(run.err()).startsWith("raftctl: corrupt: " + dir.resolve("b") + " is damaged at offset ");
        assertThat(files()).isEmpty();
    }

    @Test
    void rejectsADownloadThatIsNotASnapshot() throws IOException {
        member.on(GET, whole("<html>hello</html>".getBytes(StandardCharsets.US_ASCII)));
        assertThat(save().status()).isEqualTo(78);
        assertThat(files()).isEmpty();
    }

    @Test
    void reportsTheMembersError() throws IOException {
        member.refuse(GET, ErrorCode.NO_SPACE, null);
        assertThat(save()).extracting(Run::status).isEqualTo(1);
        assertThat(files()).isEmpty();
    }

    @Test
    void reportsAnUnwritableFile() {
        member.on(GET, whole(SNAPSHOT));
        assertThat(run("snapshot", "save", dir.resolve("none/b").toString()).status()).isEqualTo(74);
        assertThat(run("snapshot", "save", dir.toString()).status()).isEqualTo(2);
    }

    @Test
    void statusRejectsEveryTruncation() throws IOException {
        byte[] small = snapshot(1);
        for (int size = 0; size < small.length; size += 97) {
            Files.write(dir.resolve("t"), Arrays.copyOf(small, size));
            assertThat(Ctl.alone().run("snapshot", "status", dir.resolve("t").toString()).status()).as("%d bytes", size).isEqualTo(78);
        }
    }

    @Test
    void statusRecognizesASnapshotOfEtcd() throws IOException {
        byte[] metaPage = HexFormat.of().parseHex("00000000000000000400000000000000" + "edda0ced0200000000100000");
        Path file = Files.write(dir.resolve("etcd.db"), Arrays.copyOf(metaPage, 4096));
        assertThat(Ctl.alone().run("snapshot", "status", file.toString()).err()).startsWith("raftctl: etcd_snapshot: ")
                .contains("'raftd restore'");
    }

    private Run saveInto(OutputStream out) {
        return Ctl.at(member.url()).runInto(out, "snapshot", "save", "-");
    }

    @Test
    void writesOnlyTheSnapshotToStandardOutputAndResumes() {
        member.on(GET, tagged(cut(100_000))).on(GET, tagged(rest(100_000, SNAPSHOT.length)));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Run saved = saveInto(out);
        assertThat(saved.status()).isZero();
        assertThat(out.toByteArray()).isEqualTo(SNAPSHOT);
        assertThat(saved.err()).contains("size " + SNAPSHOT.length)
                .isEqualTo(Ctl.alone().input(SNAPSHOT).run("snapshot", "status", "-").out());
    }

    @Test
    void doesNotAppendAnotherSnapshotToStandardOutput() {
        member.on(GET, tagged(cut(100_000))).on(GET, whole(SNAPSHOT));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertThat(saveInto(out).status()).isEqualTo(3);
        assertThat(out.size()).isLessThanOrEqualTo(100_000);
    }

    @Test
    void failsIfTheStreamIsDamagedOrStandardOutputIsUnusable() throws IOException {
        byte[] damaged = SNAPSHOT.clone();
        damaged[200_000] ^= 1;
        member.on(GET, whole(damaged)).on(GET, whole(SNAPSHOT));
        OutputStream out = OutputStream.nullOutputStream();
        assertThat(saveInto(out).status()).isEqualTo(ExitCode.DAMAGED);
        out.close();
        assertThat(saveInto(out).status()).isEqualTo(ExitCode.IO_ERROR);
        assertThat(Ctl.at(member.url()).onTerminal().run("snapshot", "save", "-").err()).contains("standard output is a terminal");
    }

    @Test
    void copiesOnlyCompleteSnapshotsOfBothFormats() throws Exception {
        ByteBuffer etcd = ByteBuffer.allocate((64 << 10) + 32).order(ByteOrder.LITTLE_ENDIAN).putInt(16, 0xED0CDAED);
        etcd.put(64 << 10, MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(etcd.array(), 64 << 10)));
        Path file = dir.resolve("b");
        for (byte[] snapshot : List.of(SNAPSHOT, etcd.array())) {
            for (int size : List.of(0, 4096, snapshot.length - 1, snapshot.length + 1)) {
                assertThat(Ctl.alone().input(Arrays.copyOf(snapshot, size)).run("snapshot", "copy", "-", file.toString()).status())
                        .isEqualTo(ExitCode.DAMAGED);
                assertThat(files()).isEmpty();
            }
            assertThat(Ctl.alone().input(snapshot).run("snapshot", "copy", "-", file.toString()).status()).isZero();
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            assertThat(Ctl.alone().runInto(out, "snapshot", "copy", file.toString(), "-").status()).isZero();
            assertThat(out.toByteArray()).isEqualTo(snapshot);
            Files.delete(file);
        }
    }
}
