package dev.raftd.ctl.survey;

import dev.raftd.api.Journey.JourneyMember;
import dev.raftd.api.Journey;
import dev.raftd.api.WriteResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.InspectClient;
import dev.raftd.ctl.output.Glyphs;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.Session;
import dev.raftd.ctl.view.JourneyView;
import java.util.concurrent.locks.LockSupport;

/// Fetches the journey (per-stage timestamps) of an entry that was just applied. Waits up to one second for all members to apply it.
public final class JourneySurvey {
    private static final long WAIT_NANOS_MAX = 1_000_000_000;
    private static final long PAUSE_NANOS = 50_000_000;

    private final InspectClient member;

    public JourneySurvey(Cluster cluster) {
        member = new InspectClient(cluster);
    }

    public Journey fetch(WriteResponse written) throws RequestException, CommandException {
        long endNanos = System.nanoTime() + WAIT_NANOS_MAX;
        Journey journey = member.journey(written.index(), null);
        while (!isComplete(journey) && System.nanoTime() < endNanos && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(this, PAUSE_NANOS);
            journey = member.journey(written.index(), null);
        }
        if (journey.term() != written.term()) {
            throw new CommandException(ExitCode.REFUSED, "journey_not_recorded", "the recorded entry at index "
                    + written.index() + " has term " + journey.term() + " instead of " + written.term(), "see 'raftctl log'");
        }
        return journey;
    }

    public static void show(Invocation invocation, Journey journey) throws CommandException {
        Session session = invocation.session();
        if (invocation.isJson()) {
            session.out().json(journey);
        } else {
            JourneyView.print(journey, Glyphs.of(session.environment()), invocation.named(session.diagramOut()));
        }
    }

    /// Whether all members that answered have applied the entry, and the leader has received their acknowledgements.
    private static boolean isComplete(Journey journey) {
        return journey.members().stream()
                .allMatch(m -> hasStage(m, "applied", 0) && (m.id() == journey.leader() || isAcknowledged(journey, m.id())));
    }

    private static boolean isAcknowledged(Journey journey, long member) {
        return journey.members().stream().filter(m -> m.id() == journey.leader()).allMatch(m -> hasStage(m, "ack-received", member));
    }

    private static boolean hasStage(JourneyMember member, String stage, long peer) {
        return member.stages().stream().anyMatch(s -> s.stage().equals(stage) && s.peer() == peer);
    }
}
