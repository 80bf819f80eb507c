package dev.raftd.ctl.chart;

import dev.raftd.ctl.chart.RestartRules.Verdict;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.HealthClient;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Asks the members for their state, and waits until [RestartRules] permit a restart.
public record RestartGuard(Cluster cluster, Consumer<String> log) {
    /// The time that the nodes get to take a deleted pod out of the Service.
    private static final Duration ROUTING_DELAY = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofSeconds(1);
    /// Longer than an election, which looks like a lost quorum.
    private static final Duration OUTAGE = Duration.ofSeconds(15);

    /// Throws if a rolling update of the first `size` endpoints would still cost the quorum after `patience`.
    public void awaitRoll(int size, Duration patience) throws HookException, InterruptedException {
        List<Endpoint> members = cluster.endpoints().stream().limit(size).toList();
        long startNanos = System.nanoTime();
        while (true) {
            PodSurvey survey = PodSurvey.collect(cluster.with(members, cluster.timeout()), members.stream().map(Endpoint::url).toList());
            long waitedNanos = System.nanoTime() - startNanos;
            boolean isLate = waitedNanos >= patience.toNanos();
            Verdict verdict = survey.rules().roll();
            // an upgrade may be what repairs a cluster without a quorum
            if (verdict == Verdict.PROCEED || (verdict == Verdict.NO_QUORUM && (isLate || waitedNanos >= OUTAGE.toNanos()))) {
                return;
            }
            if (isLate) {
                throw new HookException("restarting the pods would cost the quorum: " + survey.obstacles(),
                        "nothing was changed; repair what 'raftctl why' reports; if this change is the repair, repeat it without hooks "
                                + "or with quorumCheck=false, and then delete the broken pod");
            }
            Thread.sleep(POLL);
        }
    }

    /// Sends the clients of the first endpoint elsewhere, and waits until the cluster can do without that member.
    ///
    /// @param listed the client URLs of all pods, for the case that the member does not list the voters
    public void awaitStop(List<String> listed) throws InterruptedException {
        Endpoint self = cluster.endpoints().getFirst();
        var _ = tryDrain(self);
        Thread.sleep(ROUTING_DELAY);
        long quorumNanos = System.nanoTime();
        Verdict verdict;
        do {
            boolean isDrained = tryDrain(self);
            verdict = stopVerdict(self, listed);
            if (verdict == Verdict.WAIT) {
                quorumNanos = System.nanoTime();
            }
            // Clients need a moment to move. Without a drain, pods that were deleted together must all decide before one of them stops.
            Thread.sleep(isDrained ? POLL : ROUTING_DELAY);
        } while (verdict != Verdict.PROCEED && System.nanoTime() - quorumNanos < OUTAGE.toNanos());
    }

    private boolean tryDrain(Endpoint self) {
        try {
            new HealthClient(cluster).drain(self);
            return true;
        } catch (RequestException e) {
            log.accept("cannot drain the member: " + e.getMessage());
            return false;
        }
    }

    private Verdict stopVerdict(Endpoint self, List<String> listed) {
        PodSurvey survey = PodSurvey.collect(cluster, listed);
        int position = survey.urls().indexOf(self.url());
        Verdict verdict = position < 0 ? Verdict.PROCEED : survey.rules().stop(position);
        if (verdict == Verdict.WAIT) {
            log.accept("the quorum may depend on this member: " + survey.obstacles());
        }
        return verdict;
    }
}
