package dev.raftd.ctl.command.raft;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Journey;
import dev.raftd.api.OverwrittenResponse.OverwrittenRange;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.InspectClient;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.KeyConverter;
import dev.raftd.ctl.survey.JourneySurvey;
import dev.raftd.ctl.survey.OverwrittenSurvey;
import dev.raftd.ctl.view.JourneyDiagram;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "journey", description = {"Shows when an entry passed each stage on each member.",
        "Each bar starts where the previous stage ends; '*' marks the critical path. All times use the leader's "
                + "clock. The offsets of the other clocks are estimated from messages in both directions."})
public final class JourneyCommand implements Callable<Integer> {
    private final Invocation invocation;

    @ArgGroup(exclusive = true, multiplicity = "1")
    private Choice choice = new Choice();

    @Option(names = "--mermaid", description = "Print a Mermaid sequence diagram.")
    private boolean mermaid;

    static final class Choice {
        @Parameters(index = "0", paramLabel = "INDEX", description = "Index of the entry.")
        private @Nullable Long index;

        @Option(names = "--revision", paramLabel = "REVISION", description = "Show the write that created this revision.")
        private @Nullable Long revision;

        @Option(names = "--key", paramLabel = "KEY", converter = KeyConverter.class, description = "Show the newest write of this key.")
        private @Nullable Bytes key;

        @Option(names = "--last", description = "Show the newest write that the connected member has applied.")
        private boolean last;
    }

    public JourneyCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        if (mermaid && invocation.isJson()) {
            throw CommandException.usage("usage", "--mermaid and -o json cannot be combined", "use one of them");
        }
        if (choice.index != null && choice.index < 1) {
            throw CommandException.usage("usage", "INDEX must be 1 or more", "find an index with 'raftctl log'");
        }
        if (choice.revision != null && choice.revision < 1) {
            throw CommandException.usage("usage", "--revision must be 1 or more", "find a revision with 'raftctl history KEY'");
        }
        Journey journey = fetch(invocation.cluster());
        if (mermaid) {
            JourneyDiagram.print(journey, invocation.out());
        } else {
            JourneySurvey.show(invocation, journey);
        }
        return ExitCode.OK;
    }

    private Journey fetch(Cluster cluster) throws RequestException {
        if (choice.revision != null) {
            return new InspectClient(cluster).journeyOfRevision(choice.revision);
        }
        return choice.index == null ? new InspectClient(cluster).journey(null, choice.key) : withOverwritten(cluster, choice.index);
    }

    /// A member records only the latest entry at an index.
    private static Journey withOverwritten(Cluster cluster, long index) throws RequestException {
        Journey journey;
        try {
            journey = new InspectClient(cluster).journey(index, null);
        } catch (RequestException e) {
            List<OverwrittenRange> lost = e.is(ErrorCode.JOURNEY_NOT_RECORDED) ? OverwrittenSurvey.collect(cluster, index) : List.of();
            throw lost.isEmpty()
                    ? e
                    : e.reworded(lost.getLast().sentence(), "'raftctl why " + index + "' shows whether another member still has it");
        }
        return journey.withNotes(OverwrittenSurvey.collect(cluster, index).stream().filter(range -> range.term() != journey.term())
                .map(OverwrittenRange::sentence).toList());
    }
}
