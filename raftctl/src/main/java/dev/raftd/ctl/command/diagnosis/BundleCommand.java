package dev.raftd.ctl.command.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.MemberIds;
import dev.raftd.api.ApiJson;
import dev.raftd.api.Bytes;
import dev.raftd.api.ClusterToken;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence;
import dev.raftd.api.IncidentsResponse;
import dev.raftd.api.Journey;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.DiagnosisClient;
import dev.raftd.ctl.client.service.InspectClient;
import dev.raftd.ctl.files.RecordingFiles;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Configured;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.FileArgument;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.ProgressLine;
import dev.raftd.ctl.survey.ClusterSurvey;
import dev.raftd.ctl.survey.IncidentSurvey;
import dev.raftd.recording.Recording;
import dev.raftd.recording.RecordingException;
import dev.raftd.system.PrivateFiles;
import dev.raftd.why.ClusterEvidence;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine;

@Command(name = "bundle", description = {
        "Saves diagnostic data from all members to a zip file, for example for a bug report.",
        "The file contains the data for 'why', 'status', 'journey' and 'replay', the last day's incidents, and each member's metrics, "
                + "log and configuration. It contains key prefixes only with --with-prefixes, and values only with --with-values.",
        "If a member or one of its files is missing, saves the rest, lists what is missing, and exits with status 8.",
        "'-o FILE' also works, unless FILE is 'table' or 'json'."})
public final class BundleCommand implements Callable<Integer>, Configured {
    static final String EVIDENCE = "evidence.json";
    static final String INCIDENTS = "incidents.json";
    static final String JOURNEY = "journey.json";
    static final String CLIENTS = "clients.json";
    static final String SPACE = "space.json";
    /// Prefix of a member's directory in the zip file; the member's id follows.
    static final String MEMBER = "member-";
    static final String RECORDING = "recording.rec";
    private static final Duration INCIDENTS_PERIOD = Duration.ofDays(1);
    private static final int SPACE_DEPTH = 3;
    private static final int SPACE_CHILDREN_MAX = 10;

    private final Invocation invocation;
    private final List<String> skipped = new ArrayList<>();

    @Parameters(index = "0", arity = "0..1", paramLabel = "FILE", description = "File to write, or - for standard output.")
    private @Nullable Path file;

    @Option(names = "--with-prefixes", description = "Include key prefixes and hot keys in the diagnosis and the incidents, "
            + "and add the data for 'clients' and 'du'.")
    private boolean withPrefixes;

    @Option(names = "--with-values", description = "Include keys and values, in the recordings and in the journey of the newest write. "
            + "Implies --with-prefixes.")
    private boolean withValues;

    /// @param members number of members that responded
    /// @param missing ids of the members whose data is not in the bundle
    /// @param skipped files that could not be fetched from the members that responded, each with the reason
    record SavedBundle(String file, int members, List<Long> missing, List<String> skipped, long sizeBytes) {
        void print(LineOutput out) {
            out.line(file + ": " + members + (members == 1 ? " member, " : " members, ") + sizeBytes
                    + " bytes; to view it: raftctl bundle open " + (FileArgument.isOutput(Path.of(file)) ? "FILE" : file));
            missing.forEach(id -> out.line(MemberIds.member(id) + " did not answer; its data is missing"));
            skipped.forEach(line -> out.line(Printable.line("skipped " + line)));
        }
    }

    public BundleCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void configure(CommandLine self) {
        self.addSubcommand("open", new BundleOpenCommand(invocation));
    }

    @Override
    public Integer call() throws CommandException {
        Path target = file;
        if (target == null) {
            throw CommandException.usage("usage", "no file was given", "run 'raftctl bundle FILE'");
        }
        skipped.clear();
        boolean includesPrefixes = withPrefixes || withValues;
        Cluster cluster = includesPrefixes ? invocation.cluster() : invocation.cluster().hidingKeys();
        ClusterSurvey members = new ClusterSurvey(cluster, 0);
        ClusterEvidence survey = members.collect();
        List<IncidentsResponse> incidents = IncidentSurvey.collect(cluster, survey, Instant.now().minus(INCIDENTS_PERIOD).toEpochMilli());
        survey.evidence().stream().map(Evidence::id).filter(id -> incidents.stream().noneMatch(member -> member.id() == id))
                .forEach(id -> skipped.add(INCIDENTS + ": " + MemberIds.member(id) + " did not send its incidents"));
        DataOutputStream written;
        try (DataOutputStream out = new DataOutputStream(create(target));
                ZipOutputStream zip = new ZipOutputStream(new BufferedOutputStream(out));
                ProgressLine _ = ProgressLine.during(invocation, "collecting the members' files")) {
            written = out;
            add(zip, EVIDENCE, json(includesPrefixes ? survey : withoutKeys(survey)));
            add(zip, INCIDENTS, json(incidents));
            for (Evidence evidence : survey.evidence()) {
                Endpoint endpoint = members.endpointOf(evidence);
                if (endpoint != null) {
                    addMemberFiles(zip, cluster.with(List.of(endpoint), cluster.timeout()), evidence.id());
                } else {
                    skipped.add(directory(evidence.id()) + ": the member cannot be reached directly");
                }
            }
            addJourney(zip, cluster);
            if (includesPrefixes) {
                add(zip, CLIENTS, cluster, any -> json(new DiagnosisClient(any).clients("hour")));
                add(zip, SPACE, cluster, any -> json(new DiagnosisClient(any).space(Bytes.EMPTY, SPACE_DEPTH, SPACE_CHILDREN_MAX)));
            }
        } catch (FileAlreadyExistsException e) {
            throw CommandException.usage("file_exists", target + " already exists", "use another name");
        } catch (IOException e) {
            throw CommandException.io("cannot write " + target, e);
        }
        survey.silent().stream().filter(member -> member.how() == ClusterEvidence.SilentMember.FailureKind.NOT_ASKED)
                .forEach(member -> skipped.add(member.url() + ": " + member.detail()));
        List<Long> missing = survey.silent().stream().map(ClusterEvidence.SilentMember::id)
                .filter(id -> survey.evidence().stream().noneMatch(evidence -> evidence.id() == id)).toList();
        invocation.showSaved(target,
                new SavedBundle(target.toString(), survey.evidence().size(), missing, List.copyOf(skipped), written.size()),
                SavedBundle::print);
        return missing.isEmpty() && skipped.isEmpty() ? ExitCode.OK : ExitCode.INCOMPLETE;
    }

    private OutputStream create(Path target) throws CommandException, IOException {
        return FileArgument.isOutput(target)
                ? FileArgument.binaryOutput(invocation.session())
                : PrivateFiles.createStream(target);
    }

    /// Fetches the contents of one file in the bundle from a member.
    private interface MemberFile {
        byte[] fetch(Cluster member) throws IOException, RequestException, RecordingException;
    }

    private static String directory(long id) {
        return MEMBER + Long.toUnsignedString(id) + "/";
    }

    private void addMemberFiles(ZipOutputStream zip, Cluster member, long id) throws IOException {
        String directory = directory(id);
        add(zip, directory + "metrics.txt", member, each -> new DiagnosisClient(each).metrics().getBytes(StandardCharsets.UTF_8));
        // release 0.6.0 does not hide the token itself
        add(zip, directory + "log.txt", member,
                each -> ClusterToken.hiddenIn(new DiagnosisClient(each).processLog()).getBytes(StandardCharsets.UTF_8));
        add(zip, directory + RECORDING, member, this::recording);
    }

    private byte[] recording(Cluster member) throws RequestException, RecordingException {
        byte[] bytes = new InspectClient(member).recordingBytes();
        Recording recording = RecordingFiles.requireEnd(Recording.parse(bytes));
        return withValues ? bytes : recording.redacted();
    }

    private void add(ZipOutputStream zip, String name, Cluster member, MemberFile file) throws IOException {
        try {
            add(zip, name, file.fetch(member));
        } catch (RequestException e) {
            skip(name, e);
        } catch (RecordingException e) {
            skipped.add(name + ": " + e.getMessage());
        }
    }

    private void addJourney(ZipOutputStream zip, Cluster cluster) throws IOException {
        try {
            Journey journey = new InspectClient(cluster).journey(null, null);
            add(zip, JOURNEY, json(withValues ? journey : journey.withoutText()));
        } catch (RequestException e) {
            skip(JOURNEY, e);
        }
    }

    /// Nothing is missing if the member has nothing of that kind.
    private void skip(String name, RequestException e) {
        if (!e.is(ErrorCode.RECORDING_OFF) && !e.is(ErrorCode.JOURNEY_NOT_RECORDED)) {
            skipped.add(name + ": " + e.problem().detail());
        }
    }

    /// Clears the range of the slowest watch, and the keys that a fenced source has changed. No member is trusted to do so.
    private static JsonNode withoutKeys(ClusterEvidence survey) {
        JsonNode evidence = ApiJson.lenient().valueToTree(survey);
        for (String field : List.of("oldestKeys", "strayKeys")) {
            evidence.findParents(field).forEach(parent -> ((ObjectNode) parent).put(field, ""));
        }
        return evidence;
    }

    private static byte[] json(Object value) throws IOException {
        return ClusterToken.hiddenInJson(ApiJson.lenient().writerWithDefaultPrettyPrinter().writeValueAsString(value))
                .getBytes(StandardCharsets.UTF_8);
    }

    private static void add(ZipOutputStream zip, String name, byte[] bytes) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(bytes);
        zip.closeEntry();
    }
}
