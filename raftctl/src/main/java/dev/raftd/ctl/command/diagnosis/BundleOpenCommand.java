package dev.raftd.ctl.command.diagnosis;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.ApiJson;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.IncidentsResponse;
import dev.raftd.api.Journey;
import dev.raftd.api.SpaceResponse;
import dev.raftd.ctl.command.raft.ReplayCommand;
import dev.raftd.ctl.files.RecordingFiles;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.FileArgument;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.survey.IncidentSurvey;
import dev.raftd.ctl.survey.JourneySurvey;
import dev.raftd.ctl.view.ClientsView;
import dev.raftd.ctl.view.ClusterStatus;
import dev.raftd.ctl.view.IncidentsView.IncidentReport;
import dev.raftd.ctl.view.IncidentsView;
import dev.raftd.ctl.view.SpaceView;
import dev.raftd.ctl.view.StatusView;
import dev.raftd.ctl.view.WhyView;
import dev.raftd.recording.Recording;
import dev.raftd.recording.RecordingException;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.Why.WhyQuestion;
import dev.raftd.why.Why;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "open", description = "Shows the contents of a file written by 'raftctl bundle'.")
final class BundleOpenCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(index = "0", paramLabel = "FILE", converter = FileArgument.PathOnly.class, //
            description = "File written by 'raftctl bundle'.")
    private Path file = Path.of("");

    @Parameters(index = "1", arity = "0..1", paramLabel = "QUESTION", defaultValue = "why", //
            description = "What to show, one of: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private BundleQuestion question = BundleQuestion.why;

    /// The constants are lowercase because users type them on the command line.
    enum BundleQuestion {
        why,
        status,
        incidents,
        journey,
        replay,
        clients,
        du
    }

    BundleOpenCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException {
        return switch (question) {
            case why -> invocation.show(Why.diagnose(read(BundleCommand.EVIDENCE, ClusterEvidence.class), new WhyQuestion.Newest()),
                    WhyView::printHealth);
            case status -> invocation.show(ClusterStatus.of(read(BundleCommand.EVIDENCE, ClusterEvidence.class)), StatusView::print);
            case incidents -> {
                List<IncidentsResponse> members = List.of(read(BundleCommand.INCIDENTS, IncidentsResponse[].class));
                List<Long> silent = IncidentSurvey.silentMembers(read(BundleCommand.EVIDENCE, ClusterEvidence.class), members);
                yield invocation.show(new IncidentReport(0, members, silent), IncidentsView::print);
            }
            case journey -> {
                JourneySurvey.show(invocation, read(BundleCommand.JOURNEY, Journey.class));
                yield ExitCode.OK;
            }
            case replay -> ReplayCommand.interactive(invocation, recordings());
            case clients -> invocation.show(read(BundleCommand.CLIENTS, ClientsResponse.class), ClientsView::clients);
            case du -> invocation.show(read(BundleCommand.SPACE, SpaceResponse.class), SpaceView::print);
        };
    }

    private List<Recording> recordings() throws CommandException {
        List<Recording> recordings = new ArrayList<>();
        try (ZipFile zip = new ZipFile(file.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().endsWith("/" + BundleCommand.RECORDING)) {
                    recordings.add(Recording.parse(contents(zip, entry)));
                }
            }
        } catch (RecordingException e) {
            throw RecordingFiles.damaged(file.toString(), e);
        } catch (ZipException e) {
            throw damaged(e);
        } catch (IOException e) {
            throw CommandException.io("cannot read " + file, e);
        }
        if (recordings.isEmpty()) {
            throw new CommandException(ExitCode.REFUSED, "not_in_bundle", file + " has no recordings",
                    "turn on recording (remove --record-events 0), then save a new bundle");
        }
        return recordings;
    }

    /// [ZipFile] does not verify checksums.
    private static byte[] contents(ZipFile zip, ZipEntry entry) throws IOException {
        try (CheckedInputStream in = new CheckedInputStream(zip.getInputStream(entry), new CRC32())) {
            byte[] bytes = in.readAllBytes();
            if (in.getChecksum().getValue() != entry.getCrc()) {
                throw new ZipException(entry.getName() + " has a wrong checksum");
            }
            return bytes;
        } catch (EOFException e) {
            throw new ZipException(entry.getName() + " is cut off");
        }
    }

    private CommandException damaged(IOException e) {
        return new CommandException(ExitCode.DAMAGED, "corrupt",
                file + " is damaged or was not written by 'raftctl bundle': " + e.getMessage(), "save it again");
    }

    private <T> T read(String name, Class<T> type) throws CommandException {
        ObjectMapper json = ApiJson.lenient();
        try (ZipFile zip = new ZipFile(file.toFile())) {
            ZipEntry entry = zip.getEntry(name);
            if (entry == null) {
                throw new CommandException(ExitCode.REFUSED, "not_in_bundle", file + " does not contain " + name, switch (name) {
                    case BundleCommand.JOURNEY -> "no member had recorded a write";
                    case BundleCommand.CLIENTS, BundleCommand.SPACE -> "save a new bundle with --with-prefixes";
                    default -> "use a file written by 'raftctl bundle'";
                });
            }
            return json.readValue(contents(zip, entry), type);
        } catch (ZipException | JsonProcessingException e) {
            throw damaged(e);
        } catch (IOException e) {
            throw CommandException.io("cannot read " + file, e);
        }
    }
}
