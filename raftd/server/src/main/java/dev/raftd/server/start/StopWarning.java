package dev.raftd.server.start;

import dev.raftd.api.Evidence;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.insight.inspect.Inspection;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.Margin;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Warns if the stop of this member takes the quorum away. Asks no other member, because that could delay the stop.
final class StopWarning {
    private static final Logger LOG = LoggerFactory.getLogger(StopWarning.class);
    private static final long WAIT_MILLIS = 1_000;

    private StopWarning() {}

    static void log(Inspection member) {
        CompletableFuture<Result<Evidence>> answer = new CompletableFuture<>();
        member.why(0, answer::complete);
        Result<Evidence> result = answer.completeOnTimeout(new Result.Failed<>(Failure.overloaded()), WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        if (result instanceof Result.Ok<Evidence>(Evidence own)) {
            Margin.of(new ClusterEvidence(List.of(own), List.of())).whyQuorumNeeds(own.id()).ifPresent(reason -> LOG.warn(
                    "stopping this member takes the quorum away: {}; writes fail until enough voters are back; "
                            + "'raftctl members can-stop' checks this before a stop",
                    reason));
        }
    }
}
