package dev.raftd.ctl.kv;

import dev.raftd.api.ArchiveFrame;
import dev.raftd.api.Bytes;
import dev.raftd.api.ChangesResponse;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.PastChange.ChangeFilter;
import dev.raftd.api.PastChange;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.ParallelRequests;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.ArchiveClient;
import dev.raftd.ctl.client.service.ChangeSelection;
import dev.raftd.ctl.client.service.MemberClient;
import dev.raftd.ctl.session.ProgressLine;
import dev.raftd.ctl.survey.ClusterSurvey;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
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
        FoundRevision own = ask(cluster);
        if (own != null && own.isExact) {
            return own;
        }
        FoundRevision best = Stream.concat(Stream.ofNullable(own), askOthers().stream())
                .max(Comparator.comparing(FoundRevision::isExact).thenComparingLong(FoundRevision::revision)).orElse(null);
        return best != null && best.isExact ? best : askArchive(best);
    }

    /// False if neither the member nor the archive knows when revision 2 was committed.
    static boolean isBeforeFirstChange(Cluster cluster, long millis) throws RequestException {
        ChangeSelection all = new ChangeSelection(Bytes.EMPTY, true, ChangeFilter.ALL, false, false);
        try {
            ChangesResponse head = cluster.send(all.head());
            if (head.revision() == 1) {
                return true;
            }
            Long first = head.compacted() > 1 ? null : firstTime(cluster.send(all.page(1, 2, null)).changes());
            if (first == null) {
                try (ArchiveClient.ChangeFrames frames = new ArchiveClient(cluster, _ -> {}).changes(all, 1, 2)) {
                    ArchiveFrame frame = frames.next();
                    first = frame == null ? null : firstTime(frame.changes());
                }
            }
            return first != null && millis < first;
        } catch (RequestException e) {
            if (e.kind() == RequestException.RequestFailure.INTERRUPTED) {
                throw e;
            }
            return false;
        }
    }

    private static @Nullable Long firstTime(@Nullable List<PastChange> changes) {
        return changes == null || changes.isEmpty() ? null : changes.getFirst().atMillis();
    }

    private @Nullable FoundRevision ask(Cluster member) throws RequestException {
        for (long toleranceMillis : new long[]{0, TOLERANCE_SECONDS * 1_000L}) {
            try {
                long revision = new ArchiveClient(member, _ -> {}).rememberedRevisionAt(millis, toleranceMillis);
                return new FoundRevision(revision, toleranceMillis == 0);
            } catch (RequestException e) {
                if (!e.is(ErrorCode.NOT_FOUND)) {
                    throw e;
                }
            }
        }
        return null;
    }

    /// Ignores a member that fails, because another member or the archive may know the time.
    private List<FoundRevision> askOthers() throws RequestException {
        Endpoint asked = cluster.connected();
        MembersResponse known = new MemberClient(cluster).list();
        Set<Endpoint> others = ClusterSurvey.endpoints(cluster, known.members().stream());
        others.remove(asked);
        // behind a tunnel, an advertised URL can lead to another cluster
        return ParallelRequests.values(ParallelRequests.askAll(cluster, others,
                member -> new MemberClient(member).list().clusterId().equals(known.clusterId()) ? ask(member) : null));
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
