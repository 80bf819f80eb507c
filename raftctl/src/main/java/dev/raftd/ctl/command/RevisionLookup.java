package dev.raftd.ctl.command;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.ctl.client.ArchiveClient;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.ParallelRequests;
import dev.raftd.ctl.client.RequestException;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// Finds the store's revision at a time. It takes the first exact answer of the connected member, the other members and the archive, or
/// else the members' best estimate.
final class RevisionLookup {
    /// An estimate may lack the writes of this many seconds before the time. It has no later ones.
    static final int TOLERANCE_SECONDS = 2;
    /// How long the archive may take to improve an estimate.
    private static final long ARCHIVE_WAIT_NANOS = 5_000_000_000L;

    record FoundRevision(long revision, boolean isExact) {}

    private final Cluster cluster;
    private final long millis;
    private final ProgressLine progress;

    RevisionLookup(Cluster cluster, long millis, ProgressLine progress) {
        this.cluster = cluster;
        this.millis = millis;
        this.progress = progress;
    }

    FoundRevision find() throws RequestException {
        List<FoundRevision> answers = new CopyOnWriteArrayList<>();
        ask(cluster, answers);
        if (answers.stream().noneMatch(FoundRevision::isExact)) {
            askOthers(answers);
        }
        FoundRevision best = answers.stream().max(Comparator.comparing(FoundRevision::isExact).thenComparingLong(FoundRevision::revision))
                .orElse(null);
        return best != null && best.isExact ? best : askArchive(best);
    }

    private void ask(Cluster member, List<FoundRevision> answers) throws RequestException {
        for (long toleranceMillis : new long[]{0, TOLERANCE_SECONDS * 1_000L}) {
            try {
                long revision = new ArchiveClient(member, _ -> {}).rememberedRevisionAt(millis, toleranceMillis);
                answers.add(new FoundRevision(revision, toleranceMillis == 0));
                return;
            } catch (RequestException e) {
                // an earlier release rejects the tolerance
                if (!e.is(ErrorCode.NOT_FOUND) && !e.is(ErrorCode.INVALID_ARGUMENT)) {
                    throw e;
                }
            }
        }
    }

    private void askOthers(List<FoundRevision> answers) throws RequestException {
        Endpoint asked = cluster.connected();
        Set<Endpoint> others = new LinkedHashSet<>(cluster.endpoints());
        MembersResponse known = cluster.members();
        for (Member member : known.members()) {
            Endpoint advertised = ClusterSurvey.endpoint(member);
            if (advertised != null) {
                others.add(advertised);
            }
        }
        others.remove(asked);
        ParallelRequests.runAll(others.stream().<Runnable>map(other -> () -> askOther(other, known.clusterId(), answers)).toList());
    }

    private void askOther(Endpoint endpoint, String clusterId, List<FoundRevision> answers) {
        Cluster member = cluster.with(List.of(endpoint), cluster.timeout());
        try {
            // behind a tunnel, an advertised URL can lead to another cluster
            if (member.members().clusterId().equals(clusterId)) {
                ask(member, answers);
            }
        } catch (RequestException e) {
            // another member or the archive may know the time
        }
    }

    private FoundRevision askArchive(@Nullable FoundRevision estimate) throws RequestException {
        if (estimate == null) {
            return new FoundRevision(new ArchiveClient(cluster, progress::update).revisionAt(millis), true);
        }
        long startNanos = System.nanoTime();
        // the member reports progress once a second, even while its archive hangs
        ArchiveClient archive = new ArchiveClient(cluster, step -> {
            progress.update(step);
            if (System.nanoTime() - startNanos > ARCHIVE_WAIT_NANOS) {
                throw new CancellationException();
            }
        });
        try {
            long revision = archive.revisionAt(millis);
            // a member without an archive repeats its own estimate
            return revision > estimate.revision ? new FoundRevision(revision, true) : estimate;
        } catch (CancellationException e) {
            return estimate;
        } catch (RequestException e) {
            if (e.kind() == RequestException.RequestFailure.INTERRUPTED) {
                throw e;
            }
            return estimate;
        }
    }
}
