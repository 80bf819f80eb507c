package dev.raftd.ctl.command.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ClientsResponse;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence;
import dev.raftd.api.IncidentsResponse.Incident;
import dev.raftd.api.IncidentsResponse.LoadSample;
import dev.raftd.api.IncidentsResponse;
import dev.raftd.api.Journey.JourneyMember;
import dev.raftd.api.Journey;
import dev.raftd.api.JourneyPart.JourneyStage;
import dev.raftd.api.Workload;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.client.UsageSamples;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.replay.RecordedGroup;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.FileOption;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import mockwebserver3.MockResponse;
import okio.Buffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BundleCommandTest {
    private static final RecordedGroup GROUP = RecordedGroup.withLeaderChange();

    private final FakeMember member = new FakeMember();

    @TempDir
    private Path dir = Path.of("");

    @BeforeEach
    void serve() {
        String evidence = FakeMember.json(Samples.evidence(Samples.status(1, 1, 122, 122), Samples.member(1, member.url(), true)));
        member.text("GET /v1/why", 200, "application/json",
                evidence.replace("\"oldestKeys\":\"\"", "\"oldestKeys\":\"secret/*\"").replace("\"follow\":null", """
                        "follow":{"state":"promoted","source":{"urls":[],"clusterId":"1"},"warnings":[],
                        "lastSwitch":{"step":"done","detail":"","fence":"1","strayKeys":"secret"}}"""));
        member.on("GET /v1/journey/cluster?last=true", new Journey(12, 3, "EntryNormal", "put \"secret\" \"hunter2\"", 1, 0, 5_000,
                List.of(new JourneyMember(1, "leader", null, List.of(new JourneyStage("appended", 0, 5_000)))), List.of(), null, List.of(),
                List.of()));
        member.text("GET /metrics", 200, "text/plain", "raftd_term 3\n");
        // release 0.6.0 logs the token
        member.text("GET /v1/process-log", 200, "text/plain", "--cluster-token='s3 cret'\nconnected to peer 2\n");
        member.on("GET /v1/record", new MockResponse.Builder().code(200).setHeader("Content-Type", "application/octet-stream")
                .body(new Buffer().write(GROUP.file(1))).build());
    }

    @AfterEach
    void close() {
        member.close();
    }

    private Path save(String... options) {
        Path file = dir.resolve("b" + options.length + ".zip");
        String[] words = new String[options.length + 2];
        words[0] = "bundle";
        words[1] = file.toString();
        System.arraycopy(options, 0, words, 2, options.length);
        // the answers that a test has prepared come first
        member.on("GET /v1/incidents", new IncidentsResponse(1, List.of(), List.of())).on("GET /v1/clients", UsageSamples.clients())
                .on("GET /v1/space", UsageSamples.space("a/"));
        Run run = Ctl.at(member.url()).run(words);
        assertThat(run.status()).as(run.err()).isZero();
        return file;
    }

    private static Run open(Path file, String question, String input) {
        return Ctl.alone().input(input).run("bundle", "open", file.toString(), question);
    }

    @Test
    void savedBundleAnswersWithoutTheCluster() throws IOException {
        Path file = save("--with-values");
        member.close();
        assertThat(open(file, "why", "").out()).startsWith("entry 122, the newest, is ");
        assertThat(open(file, "status", "").out()).contains("\n1   Leader ");
        assertThat(open(file, "journey", "").out()).startsWith("entry 12  term 3  put \"secret\" \"hunter2\"\n");
        assertThat(open(file, "replay", "state\nquit\n").out()).contains("configuration        voters=(1 2 3)");
        try (ZipFile zip = new ZipFile(file.toFile())) {
            assertThat(new String(zip.getInputStream(zip.getEntry("member-1/metrics.txt")).readAllBytes(), StandardCharsets.UTF_8))
                    .isEqualTo("raftd_term 3\n");
            assertThat(new String(zip.getInputStream(zip.getEntry("member-1/log.txt")).readAllBytes(), StandardCharsets.UTF_8))
                    .isEqualTo("--cluster-token=(hidden)\nconnected to peer 2\n");
            assertThat(new String(zip.getInputStream(zip.getEntry("evidence.json")).readAllBytes(), StandardCharsets.UTF_8))
                    .contains("secret/*");
        }
    }

    @Test
    void onlyTheOwnerCanReadABundle() throws IOException {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(save("--with-values")))).isEqualTo("rw-------");
    }

    @Test
    void theClusterTokenInTheMessageOfAMemberIsLeftOut() {
        member.on("GET /v1/incidents", new IncidentsResponse(1,
                List.of(new Incident(2_000, "exited", 2, "run raftd restore --cluster-token=\"s3\\cret\" --id 2")), List.of()));
        assertThat(open(save(), "incidents", "").out()).contains("run raftd restore --cluster-token=(hidden)\n");
    }

    @Test
    void savedBundleShowsTheIncidents() {
        member.on("GET /v1/incidents",
                new IncidentsResponse(1, List.of(new Incident(2_000, "exited", 2, "member 2 ended with status 78 (corrupt)")),
                        List.of(new LoadSample(10_000, 250, List.of(), null))));
        Path file = save();
        member.close();
        assertThat(open(file, "incidents", "").out()).startsWith("incidents\n")
                .contains("  1           exited  2       member 2 ended with status 78 (corrupt)\n").containsPattern("disk sync +250 ms");
    }

    @Test
    void keysAndValuesAreLeftOutUnlessAskedFor() throws IOException {
        Path file = save();
        try (ZipFile zip = new ZipFile(file.toFile())) {
            for (var entry : Collections.list(zip.entries())) {
                assertThat(new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8)).as(entry.getName())
                        .doesNotContain("secret", "hunter2", "value 1");
            }
        }
        assertThat(open(file, "status", "").out()).contains("\n1   Leader ");
        assertThat(open(file, "journey", "").out()).startsWith("entry 12  term 3");
        assertThat(open(file, "replay", "state\nquit\n").out()).contains("configuration        voters=(1 2 3)");
    }

    /// Like a member of this release, it names the prefix unless the request has `keys=false`.
    private static void serveWithPrefix(FakeMember current) {
        Evidence evidence = Samples.evidence(Samples.status(1, 1, 122, 122), Samples.member(1, current.url(), true));
        ClientsResponse clients = UsageSamples.clients();
        ClientsResponse hidden = clients.restricted(_ -> false, _ -> false);
        current.on("GET /v1/why?index=0", evidence.withUsage(new Workload(clients, clients, 0, 0, null, null, null)))
                .on("GET /v1/why?index=0&keys=false", evidence.withUsage(new Workload(hidden, hidden, 0, 0, null, null, null)))
                .on("GET /v1/incidents", new IncidentsResponse(1, List.of(), List.of())).on("GET /v1/clients", clients)
                .on("GET /v1/space", UsageSamples.space("customer-4711/")).text("GET /metrics", 200, "text/plain", "")
                .text("GET /v1/process-log", 200, "text/plain", "").refuse("GET /v1/record", ErrorCode.RECORDING_OFF, null)
                .refuse("GET /v1/journey/cluster", ErrorCode.JOURNEY_NOT_RECORDED, null);
    }

    private static String contents(Path file) throws IOException {
        StringBuilder text = new StringBuilder();
        try (ZipFile zip = new ZipFile(file.toFile())) {
            for (var entry : Collections.list(zip.entries())) {
                text.append(new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return text.toString();
    }

    @Test
    void prefixesAreLeftOutUnlessAskedFor() throws IOException {
        try (FakeMember current = new FakeMember()) {
            serveWithPrefix(current);
            Path plain = dir.resolve("plain.zip");
            assertThat(Ctl.at(current.url()).patient().run("bundle", plain.toString()).status()).isZero();
            assertThat(contents(plain)).contains("grpc-go").doesNotContain("/registry/", "customer-4711");
            assertThat(current.requests()).filteredOn(request -> request.getTarget().startsWith("/v1/incidents")).singleElement()
                    .matches(request -> request.getTarget().endsWith("&keys=false"));
            assertThat(open(plain, "du", "").err()).endsWith("save a new bundle with --with-prefixes\n");

            Path full = dir.resolve("full.zip");
            assertThat(Ctl.at(current.url()).patient().run("bundle", full.toString(), "--with-prefixes").status()).isZero();
            assertThat(open(full, "clients", "").out()).contains("main prefix /registry/pods/web/");
            assertThat(open(full, "du", "").out()).contains("customer-4711/");
        }
    }

    @Test
    void prefixesDoNotIncludeValues() throws IOException {
        assertThat(contents(save("--with-prefixes"))).contains("secret/*").doesNotContain("hunter2", "value 1");
    }

    @Test
    void noBundleIsSavedIfAMemberCannotHidePrefixes() {
        try (FakeMember current = new FakeMember()) {
            current.refuse("GET /v1/why?index=0&keys=false", ErrorCode.INVALID_ARGUMENT, null);
            serveWithPrefix(current);
            Path file = dir.resolve("b.zip");
            assertThat(Ctl.at(current.url()).patient().run("bundle", file.toString()).err()).contains("invalid_argument");
            assertThat(file).doesNotExist();
        }
    }

    /// For example, the operator reaches the member through a tunnel.
    @Test
    void filesAreFetchedFromTheEndpointThatAnswered() throws IOException {
        try (FakeMember tunnel = new FakeMember()) {
            tunnel.on("GET /v1/why",
                    Samples.evidence(Samples.status(1, 1, 122, 122), Samples.member(1, FakeMember.closedUrl(), true)));
            tunnel.text("GET /metrics", 200, "text/plain", "raftd_term 3\n");
            Path file = dir.resolve("tunnel.zip");
            Run run = Ctl.at(tunnel.url()).run("bundle", file.toString());
            assertThat(run.status()).isEqualTo(ExitCode.INCOMPLETE);
            assertThat(run.out()).contains("\nskipped member-1/log.txt: ", "\nskipped journey.json: ", "\nskipped incidents.json: ")
                    .doesNotContain("metrics.txt");
            try (ZipFile zip = new ZipFile(file.toFile())) {
                assertThat(zip.getEntry("member-1/metrics.txt")).isNotNull();
            }
        }
    }

    @Test
    void recordingsCanBeDisabled() {
        member.refuse("GET /v1/record", ErrorCode.RECORDING_OFF, null);
        member.refuse("GET /v1/record", ErrorCode.RECORDING_OFF, null);
        save();
        Path file = save("--with-values");
        assertThat(open(file, "replay", "").err()).isEqualTo("raftctl: not_in_bundle: " + file
                + " has no recordings; turn on recording (remove --record-events 0), then save a new bundle\n");
    }

    @Test
    void theFileCanBeNamedWithAnOption() {
        assertThat(FileOption.asArgument("bundle", "-o", "x.zip")).containsExactly("bundle", "x.zip");
        assertThat(FileOption.asArgument("bundle", "x.zip", "-o", "json")).containsExactly("bundle", "x.zip", "-o", "json");
    }

    @Test
    void argumentsOfOtherCommandsAreNotMistakenForTheCommand() {
        assertThat(FileOption.asArgument("put", "bundle", "-o", "yaml")).containsExactly("put", "bundle", "-o", "yaml");
        assertThat(FileOption.asArgument("put", "record", "save", "-o", "yaml")).containsExactly("put", "record", "save", "-o", "yaml");
        assertThat(FileOption.asArgument("-e", "host:1", "--timeout=1s", "bundle", "-o", "x.zip"))
                .containsExactly("-e", "host:1", "--timeout=1s", "bundle", "x.zip");
    }

    @Test
    void otherFilesAreRefused() throws IOException {
        Path file = Files.writeString(dir.resolve("text"), "no bundle");
        assertThat(open(file, "why", "").status()).isEqualTo(ExitCode.DAMAGED);
        assertThat(Ctl.at(member.url()).run("bundle", file.toString()).err()).contains("file_exists");
    }

    @Test
    void namesTheMembersThatAreMissing() {
        try (FakeMember survivor = new FakeMember()) {
            survivor.on("GET /v1/why", Samples.evidence(Samples.status(1, 1, 122, 122), Samples.member(1, survivor.url(), true),
                    Samples.member(2, FakeMember.closedUrl(), false)));
            Run run = Ctl.at(survivor.url()).run("bundle", dir.resolve("b.zip").toString());
            assertThat(run.out()).contains("\nmember 2 did not answer; its data is missing\n");
            assertThat(run.status()).isEqualTo(ExitCode.INCOMPLETE);
            assertThat(Ctl.alone().run("bundle", "open", dir.resolve("b.zip").toString(), "incidents", "-o", "json").out())
                    .contains("[1,2]");
        }
    }

    @Test
    void aCutRecordingIsNotSavedAsWhole() {
        byte[] whole = GROUP.file(1);
        member.on("GET /v1/record", new MockResponse.Builder().body(new Buffer().write(whole, 0, whole.length - 1)).build());
        save();
        Run run = Ctl.at(member.url()).run("bundle", dir.resolve("cut.zip").toString(), "--with-values");
        assertThat(run.out()).contains("\nskipped member-1/recording.rec: the recording is cut off\n");
        assertThat(run.status()).isEqualTo(ExitCode.INCOMPLETE);
    }

    @Test
    void aChangedByteIsNoticedEvenIfTheJsonStaysValid() throws IOException {
        Path file = dir.resolve("uncompressed.zip");
        try (ZipFile saved = new ZipFile(save().toFile()); ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            zip.setLevel(Deflater.NO_COMPRESSION);
            zip.putNextEntry(new ZipEntry(BundleCommand.EVIDENCE));
            saved.getInputStream(saved.getEntry(BundleCommand.EVIDENCE)).transferTo(zip);
        }
        assertThat(open(file, "status", "").status()).isZero();
        Files.writeString(file, Files.readString(file, StandardCharsets.ISO_8859_1).replace(" 122,", " 123,"), StandardCharsets.ISO_8859_1);
        Run run = open(file, "status", "");
        assertThat(run.err()).contains("evidence.json has a wrong checksum");
        assertThat(run.status()).isEqualTo(ExitCode.DAMAGED);
    }

    @Test
    void bundlesAndRecordingsGoToStandardOutput() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertThat(Ctl.at(member.url()).runInto(out, "bundle", "-").err()).contains(out.size() + " bytes");
        assertThat(open(Files.write(dir.resolve("piped.zip"), out.toByteArray()), "why", "").out()).startsWith("entry 122");
        out.reset();
        assertThat(Ctl.at(member.url()).runInto(out, "record", "save", "-").status()).isZero();
        assertThat(out.toByteArray()).isEqualTo(GROUP.file(1));
    }

    @Test
    void noCommandTakesADashForAFileName() {
        for (String line : List.of("bundle open -", "replay -", "lab -", "lab run -", "dev --data-dir -", "--cacert - status")) {
            assertThat(Ctl.at(member.url()).run(line.split(" ", -1)).err()).as(line).contains("./- for a file named -");
        }
        for (String line : List.of("import -", "txn -f -")) {
            assertThat(Ctl.at(member.url()).input(new byte[]{'a', (byte) 0xFF}).run(line.split(" ", -1)).err()).contains("standard input");
        }
    }
}
