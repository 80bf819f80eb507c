package dev.raftd.ctl.chart;

import dev.raftd.api.Member;
import dev.raftd.ctl.chart.RestartRules.PodState;
import dev.raftd.ctl.chart.RestartRules.Verdict;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.RequestException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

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
            RestartRules rules = survey(members.stream().map(member -> probe(member.url())).toList());
            long waitedNanos = System.nanoTime() - startNanos;
            boolean isLate = waitedNanos >= patience.toNanos();
            Verdict verdict = rules.roll();
            // an upgrade may be what repairs a cluster without a quorum
            if (verdict == Verdict.PROCEED || (verdict == Verdict.NO_QUORUM && (isLate || waitedNanos >= OUTAGE.toNanos()))) {
                return;
            }
            if (isLate) {
                List<String> down = IntStream.range(0, members.size()).filter(i -> rules.voters().get(i) == PodState.DOWN)
                        .mapToObj(i -> members.get(i).url()).toList();
                throw new HookException("restarting the pods would cost the quorum; not ready: " + String.join(", ", down),
                        "nothing was changed; repair what 'raftctl why' reports; if this change is the repair, repeat it without hooks "
                                + "or with quorumCheck=false, and then delete the broken pod");
            }
            Thread.sleep(POLL);
        }
    }

    /// Sends the clients of the first endpoint elsewhere, and waits until the cluster can do without that member.
    public void awaitStop() throws InterruptedException {
        Endpoint self = cluster.endpoints().getFirst();
        try {
            cluster.drain(self);
        } catch (RequestException e) {
            log.accept("cannot drain the member: " + e.getMessage());
        }
        Thread.sleep(ROUTING_DELAY);
        long quorumNanos = System.nanoTime();
        Verdict verdict;
        do {
            verdict = stopVerdict(self);
            if (verdict == Verdict.WAIT) {
                quorumNanos = System.nanoTime();
            }
            // after the last drain, clients also need a moment to move
            Thread.sleep(POLL);
        } while (verdict != Verdict.PROCEED && System.nanoTime() - quorumNanos < OUTAGE.toNanos());
    }

    private Verdict stopVerdict(Endpoint self) {
        try {
            cluster.drain(self);
            // the URLs differ only in the ordinal
            List<Member> voters = cluster.members().members().stream().filter(member -> !member.learner())
                    .sorted(Comparator.comparingInt((Member member) -> member.peerUrl().length()).thenComparing(Member::peerUrl)).toList();
            int position = IntStream.range(0, voters.size()).filter(i -> self.url().equals(voters.get(i).clientUrl())).findFirst()
                    .orElse(-1);
            return position < 0 ? Verdict.PROCEED : survey(voters.stream().map(voter -> probe(voter.clientUrl())).toList()).stop(position);
        } catch (RequestException e) {
            log.accept("cannot ask the member: " + e.getMessage());
            return Verdict.NO_QUORUM;
        }
    }

    private static RestartRules survey(List<CompletableFuture<PodState>> probes) {
        return new RestartRules(probes.stream().map(CompletableFuture::join).toList());
    }

    /// @param clientUrl null for a member that has never run
    private CompletableFuture<PodState> probe(@Nullable String clientUrl) {
        return CompletableFuture.supplyAsync(() -> {
            if (clientUrl == null || !cluster.isServing(new Endpoint(clientUrl))) {
                return PodState.DOWN;
            }
            return cluster.isDraining(new Endpoint(clientUrl)) ? PodState.LEAVING : PodState.SERVING;
        }, Thread::startVirtualThread);
    }
}
