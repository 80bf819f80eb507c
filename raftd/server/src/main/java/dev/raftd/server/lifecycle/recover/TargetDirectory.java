package dev.raftd.server.lifecycle.recover;

import dev.raftd.MemberIds;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.store.kv.Ancestry;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.log.Identity;
import dev.raftd.text.PrintedCommand;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// The data directory to create.
///
/// @param path its path, for display
/// @param time the current time, for display
/// @param seen what the new cluster's revision must pass
public record TargetDirectory(String path, DirectoryOpener opener, Founders founders, RevisionBump bump, String time, SeenRevision seen) {
    public TargetDirectory(String path, DirectoryOpener opener, Founders founders, RevisionBump bump, String time) {
        this(path, opener, founders, bump, time, SeenRevision.NONE);
    }

    /// Opens the directory, and creates it if it does not exist. Called only after the source was verified.
    @FunctionalInterface
    public interface DirectoryOpener {
        Disk open() throws IOException;
    }

    /// How the new cluster shows its clients that writes may be lost.
    ///
    /// @param revisions     how far to advance the store's revision
    /// @param markCompacted whether to compact the store at the new revision, so that watchers must read their keys again
    public record RevisionBump(long revisions, boolean markCompacted) {
        public static final RevisionBump DEFAULT = new RevisionBump(Ancestry.REVISION_STEP, true);

        /// A step that passes this many lost revisions. It is a multiple of the default, so that members that read a growing archive at
        /// different times almost always agree.
        public static long beyond(long lostRevisions) {
            long step = DEFAULT.revisions;
            return (Math.max(0, lostRevisions) + step / 2) / step * step + step;
        }
    }

    public TargetDirectory bumpedBeyond(long lostRevisions) {
        return new TargetDirectory(path, opener, founders, new RevisionBump(RevisionBump.beyond(lostRevisions), bump.markCompacted), time,
                seen);
    }

    public TargetDirectory knowing(SeenRevision other) {
        return new TargetDirectory(path, opener, founders, bump, time, seen.max(other));
    }

    /// This target, if a store at the revision would pass all that clients have seen. Each member restores by itself, and all must take the
    /// same step, so only a seed raises it unasked. A step of 0 asks to keep the revisions.
    TargetDirectory passing(long revision) throws RecoveryException {
        if (bump.revisions == 0 || seen.isPassed(revision, bump.revisions)) {
            return this;
        }
        if (founders.isSeed()) {
            return bumpedBeyond(seen.revision() - revision);
        }
        throw new RecoveryException(RecoveryException.RecoveryFault.REFUSED, "the new cluster would start at revision "
                + (revision + bump.revisions) + ", but " + seen.place() + " has reached revision " + seen.revision()
                + ", so watchers would miss changes; nothing was changed; use --bump-revision "
                + RevisionBump.beyond(seen.revision() - revision) + " on all members");
    }

    /// The complete report, with `details` between the common header and footer.
    List<String> report(String source, long formerCluster, ClusterSeed seed, List<String> details) {
        StoreState state = seed.state();
        List<String> lines = new ArrayList<>();
        lines.add("raftd recovery report, " + time);
        lines.add("created from " + source);
        String former = formerCluster == 0 ? "" : "old cluster " + Identity.hex(formerCluster) + ", ";
        lines.add(former + "new cluster " + Identity.hex(seed.identity().clusterId())
                + "; members of the old cluster cannot join the new one");
        lines.add("store: index " + state.appliedIndex() + ", term " + seed.term() + ", revision " + state.revision()
                + (bump.revisions() == 0 ? "" : " (advanced by " + bump.revisions() + ")") + ", " + state.usage().keys() + " keys");
        lines.add(bump.markCompacted()
                ? "history: compacted at revision " + state.revision() + ", so that watchers read their keys again"
                : "history: kept; watchers do not notice writes that are lost");
        AuthState auth = state.auth();
        if (!auth.users().isEmpty() || !auth.roles().isEmpty()) {
            lines.add("authentication: " + (auth.isEnabled() ? "enabled" : "disabled") + "; users: " + auth.users().size() + ", roles: "
                    + auth.roles().size() + ", auth revision " + auth.revision());
        }
        if (seed.wasCopy()) {
            lines.add("the old cluster was a read-only copy, but the new one accepts writes; if the source still runs, do not start it, "
                    + "and start a new copy in empty data directories instead; start it without --follow only when the source is stopped "
                    + "for good, or to read old data at other URLs");
        }
        lines.addAll(details);
        if (!state.membership().removed().keySet().isEmpty()) {
            lines.add("removed member ids, which must not be reused: " + MemberIds.list(state.membership().removed().keySet()));
        }
        if (state.members().size() > 1) {
            lines.add("members: " + String.join(",", state.members().values().stream().map(TargetDirectory::peer).toList()));
        }
        if (!founders.isSeed()) {
            lines.add("next: " + next(Objects.requireNonNull(state.members().get(founders.self().id()))));
        }
        return lines;
    }

    private static String peer(MemberInfo member) {
        return MemberIds.text(member.id()) + "=" + member.peerUrl();
    }

    private String next(MemberInfo self) {
        String name = founders.self().name();
        String start = name.isEmpty()
                ? PrintedCommand.join("raftd", "start", "--id", MemberIds.text(self.id()), "--data-dir", path, "--listen-peer",
                        self.peerUrl())
                : PrintedCommand.join("raftd", "etcd", "--name", name, "--data-dir", path, "--listen-peer-urls", self.peerUrl());
        if (founders.all().size() > 1) {
            return start + "; restore the same backup with the same options on the other members, which must print the same cluster id"
                    + "; a member that has run before can start with its usual options";
        }
        return start + (name.isEmpty()
                ? "; then add members with 'raftctl members add ID=URL', using new ids, and start them with --join " + self.peerUrl()
                : "; add your other flags, such as the client URLs; then add members with 'etcdctl member add'");
    }

    /// The current time, for a report.
    public static String now() {
        return Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
