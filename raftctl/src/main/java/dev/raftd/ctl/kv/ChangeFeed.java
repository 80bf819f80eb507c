package dev.raftd.ctl.kv;

import dev.raftd.api.ChangesResponse;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.PastChange.MissingRevisions;
import dev.raftd.api.PastChange;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.ArchiveClient;
import dev.raftd.ctl.client.service.ChangeSelection;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.ProgressLine;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the changes to a key or a prefix, oldest first, with one page in memory: the compacted ones from the archive, and the others from
/// the store. If a compaction overtakes the reader, it returns to the archive. Confined to one thread.
public final class ChangeFeed {
    public static final String UNSUPPORTED = "unsupported";

    /// Receives a page that is not empty.
    public interface PageVisitor {
        void visit(List<PastChange> page) throws CommandException, RequestException;
    }

    /// Changes that neither the store nor the archive has supplied.
    public record Gap(MissingRevisions revisions, String reason, String next) {
        public String text() {
            return "the changes from revision " + (revisions.after() + 1) + " to " + revisions.last() + " are compacted, and " + reason;
        }
    }

    private final Invocation invocation;
    private final Cluster cluster;
    private final ChangeSelection selection;
    private final ChangesResponse head;
    private final List<Gap> gaps = new ArrayList<>();
    /// All changes up to this revision were visited or are in a gap; 0 until the oldest one is found.
    private long listed;
    /// The number of changes of the next revision that were visited, and how many of these the current source has sent.
    private int visitedOfNext;
    private int receivedOfNext;

    /// Reads the store's revisions.
    ///
    /// @throws CommandException with the code [#UNSUPPORTED] if the member's release cannot list changes
    public ChangeFeed(Invocation invocation, ChangeSelection selection) throws CommandException, RequestException {
        this.invocation = invocation;
        this.selection = selection;
        cluster = invocation.cluster();
        try {
            head = cluster.send(selection.head());
        } catch (RequestException e) {
            if (e.is(ErrorCode.NOT_FOUND)) {
                throw new CommandException(ExitCode.REFUSED, UNSUPPORTED, "the member's release cannot list these changes",
                        "upgrade the member, or use -e to choose an upgraded one");
            }
            throw e;
        }
    }

    /// The store's revision when this feed was opened.
    public long revision() {
        return head.revision();
    }

    /// The store had all changes after this revision.
    public long compacted() {
        return head.compacted();
    }

    /// @param since the revision after which the list starts; 0 to go as far back as the user can read
    /// @return what is left out, oldest first
    public List<Gap> read(long since, long until, PageVisitor visitor) throws CommandException, RequestException {
        if (Math.max(since, until) > head.revision()) {
            throw CommandException.usage(ErrorCode.REVISION_IN_FUTURE.toString(),
                    "revision " + Math.max(since, until) + " is in the future", "use a revision up to " + head.revision());
        }
        listed = since;
        visitedOfNext = 0;
        gaps.clear();
        try (ProgressLine progress = new ProgressLine(invocation)) {
            PageVisitor shown = page -> {
                progress.clear();
                visitor.visit(page);
                progress.update(() -> "reached revision " + listed + " of " + until);
            };
            long compacted = head.compacted();
            do {
                if (listed < Math.min(until, compacted)) {
                    resumeArchive(Math.min(until, compacted), progress, shown);
                }
                compacted = readStore(compacted, until, shown);
            } while (compacted != 0);
        }
        return List.copyOf(gaps);
    }

    /// A member ends its response if it stops, or if the output waits for minutes, as it does in a pager.
    private void resumeArchive(long last, ProgressLine progress, PageVisitor visitor) throws CommandException, RequestException {
        while (true) {
            long listedBefore = listed;
            int visitedBefore = visitedOfNext;
            try {
                readArchive(last, progress, visitor);
                return;
            } catch (RequestException e) {
                if (e.kind() != RequestException.RequestFailure.UNREACHABLE || (listed == listedBefore && visitedOfNext == visitedBefore)) {
                    throw e;
                }
            }
        }
    }

    private void readArchive(long last, ProgressLine progress, PageVisitor visitor) throws CommandException, RequestException {
        if (listed == 0 && selection.serializable()) {
            return;
        }
        receivedOfNext = 0;
        boolean hasStarted = listed > 0;
        try (ArchiveClient.ChangeFrames frames = new ArchiveClient(cluster, progress::update).changes(selection, listed, last)) {
            for (var frame = frames.next(); frame != null && !invocation.out().isBroken(); frame = frames.next()) {
                if (frame.missing() != null) {
                    gaps.add(new Gap(frame.missing(), "the archive lacks them", "see what it has with 'raftctl backup list'"));
                    advanceTo(frame.missing().last());
                } else if (frame.changes() != null) {
                    deliver(frame.changes(), visitor);
                }
            }
            hasStarted = listed > 0;
        } catch (RequestException e) {
            if (e.kind() != RequestException.RequestFailure.REFUSED) {
                throw e;
            }
            boolean isBeyondReach = e.is(ErrorCode.NO_ARCHIVE) || e.is(ErrorCode.PERMISSION_DENIED);
            if (hasStarted || !isBeyondReach) {
                gaps.add(gapOf(e, new MissingRevisions(Math.max(1, listed), last)));
            }
            hasStarted = listed > 0;
        }
        // otherwise the store goes first, with the version that a key had at the compaction
        if (hasStarted) {
            advanceTo(last);
        }
    }

    private static Gap gapOf(RequestException e, MissingRevisions revisions) {
        String later = "start after revision " + revisions.last();
        if (e.is(ErrorCode.NO_ARCHIVE)) {
            return new Gap(revisions, "the member has no archive, because it runs without --backup-to", later);
        }
        return e.is(ErrorCode.PERMISSION_DENIED)
                ? new Gap(revisions, "only root can ask for an archive", later + ", or log in as a user with the role root")
                : new Gap(revisions, "the archive has failed: " + e.problem().detail(), e.problem().next());
    }

    /// @param compacted the compacted revision as it was last seen
    /// @return the new compacted revision if a compaction has overtaken the list; otherwise 0
    private long readStore(long compacted, long until, PageVisitor visitor) throws CommandException, RequestException {
        receivedOfNext = 0;
        long since = listed;
        String token = null;
        while (since < until && !invocation.out().isBroken()) {
            ChangesResponse page = page(since, until, token);
            if (page == null) {
                // another member may answer this time, which has not compacted as far
                return Math.max(listed + 1, cluster.send(selection.head()).compacted());
            }
            if (since == 0 && token == null && page.compacted() > compacted) {
                return page.compacted();
            }
            deliver(page.changes(), visitor);
            token = page.next();
            if (token == null) {
                break;
            }
        }
        return 0;
    }

    /// Null if it is compacted.
    private @Nullable ChangesResponse page(long since, long until, @Nullable String token) throws RequestException {
        try {
            return cluster.send(selection.page(since, until, token));
        } catch (RequestException e) {
            if (e.is(ErrorCode.REVISION_COMPACTED)) {
                return null;
            }
            throw e;
        }
    }

    /// Drops the changes that another source has supplied. Both list those of a revision in the same order.
    private void deliver(List<PastChange> changes, PageVisitor visitor) throws CommandException, RequestException {
        List<PastChange> fresh = new ArrayList<>(changes.size());
        for (PastChange change : changes) {
            advanceTo(change.kv().modRevision() - 1);
            if (++receivedOfNext > visitedOfNext) {
                visitedOfNext++;
                fresh.add(change);
            }
        }
        if (!fresh.isEmpty()) {
            visitor.visit(fresh);
        }
    }

    private void advanceTo(long revision) {
        if (revision > listed) {
            listed = revision;
            visitedOfNext = 0;
            receivedOfNext = 0;
        }
    }
}
