package dev.raftd.server.lifecycle.recover;

import dev.raftd.api.BackupStatus.LostRevisions;
import dev.raftd.api.RecoveryAdvice;
import dev.raftd.quorum.MajorityConfig;
import dev.raftd.server.lifecycle.archive.ArchiveFinding;
import dev.raftd.server.lifecycle.archive.ArchivedTimeline;
import dev.raftd.server.lifecycle.repair.MemberSite.LogEnd;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.log.Identity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Chooses the data with which a cluster should continue after a loss. A command that replaces data is ready to run only if the
/// evidence shows that it loses nothing; otherwise it is a comment under a line that names the loss. No IO.
///
/// @param location null if the member has no `--backup-to`
public record DisasterRules(RestoreScript script, boolean hasSelfRepair, @Nullable String location, ArchiveFinding archive) {
    private static final String AGAIN = "and run 'raftctl why' again";

    /// The store of the member that advises.
    ///
    /// @param timelines the ids of those that its cluster has written
    public record AdvisingStore(long index, long revision, Set<String> timelines) {
        public static AdvisingStore of(StoreState store) {
            return new AdvisingStore(store.appliedIndex(), store.revision(), store.ancestry().tenures().stream()
                    .filter(tenure -> !tenure.isInherited()).map(tenure -> Identity.hex(tenure.timeline())).collect(Collectors.toSet()));
        }
    }

    public RecoveryAdvice advice() {
        return advice(List.of());
    }

    /// @param lost what the cluster has lost by rollbacks, oldest first
    public RecoveryAdvice advice(List<LostRevisions> lost) {
        return advice(lost, null);
    }

    /// @param store null if it is unknown
    public RecoveryAdvice advice(List<LostRevisions> lost, @Nullable AdvisingStore store) {
        List<Seat> running = seats(seat -> seat.site().log() != null);
        if (running.stream().map(seat -> log(seat).clusterId()).distinct().count() > 1) {
            return undecided("the running members belong to different clusters; stop those of the wrong one, " + AGAIN, List.of());
        }
        if (hasQuorum()) {
            return withQuorum(lost, store);
        }
        if (!seats(Seat::hasUnreadData).isEmpty()) {
            return withUnreadData();
        }
        Seat survivor = survivor();
        return survivor == null ? withoutSurvivor() : withSurvivor(survivor);
    }

    boolean hasQuorum() {
        return seats(seat -> seat.site().log() != null).size() >= MajorityConfig.quorum(seats(seat -> !seat.isLearner()).size());
    }

    private RecoveryAdvice withQuorum(List<LostRevisions> lost, @Nullable AdvisingStore store) {
        if (location != null && !lost.isEmpty()) {
            return afterRollback(location, lost, store);
        }
        ArchiveComparison comparison = comparison();
        if (comparison != null && comparison.newer() == ArchiveComparison.Newer.UNRELATED && !comparison.restoreOptions().isEmpty()) {
            return undecided("the archive holds the data of another cluster; if this cluster was founded by mistake, restore the archive",
                    notAdvised("To replace this cluster's data with that of the archive:",
                            script.fromArchive(comparison.location(), comparison.restoreOptions())));
        }
        return undecided("a majority of the members has its data, so do not recover or restore", List.of());
    }

    private RecoveryAdvice afterRollback(String archiveLocation, List<LostRevisions> lost, @Nullable AdvisingStore store) {
        LostRevisions last = lost.reversed().stream().filter(each -> each.count() > 0).findFirst().orElse(lost.getLast());
        List<String> restore = script.fromArchive(archiveLocation, last.restoreOptions(), seat -> seat.hasData() || seat.isSilent());
        if (last.count() == 0) {
            return new RecoveryAdvice(RecoveryAdvice.UNDECIDED, "the archive has no lost keys; check the users and leases, and run "
                    + "'raftctl backup clear-alarm'", List.of(), notAdvised("To restore the timeline anyway:", restore));
        }
        String sentence = "to get the lost writes back, restore timeline " + last.timeline();
        long firstOwn = lost.stream().mapToLong(LostRevisions::firstRevision).min().orElseThrow();
        Seat newest = Objects.requireNonNull(survivor());
        // another timeline may be that of a staging copy, which has deleted or changed this cluster's keys
        boolean isOwnFuture = store != null && store.timelines.contains(last.timeline());
        // a member that did not answer may have writes that the archive lacks
        boolean isAllKnown = seats(seat -> seat.isSilent() || seat.hasUnreadData()).isEmpty();
        if (store != null && isOwnFuture && isAllKnown && store.revision < firstOwn && store.index >= log(newest).index()) {
            return new RecoveryAdvice("archive", sentence + "; no key has changed since the rollback, so stop the programs that write, "
                    + "and afterwards repeat any change of users since then", List.of(), restore);
        }
        return new RecoveryAdvice("archive", sentence + "; the cluster then lacks the writes that only it has, which stay in their own "
                + "timeline, so choose between the two", List.of(),
                notAdvised("To restore it, and lose this cluster's writes from revision " + firstOwn + " on"
                        + (isAllKnown ? "" : ", and any that only an unread member has")
                        + (isOwnFuture ? ":" : "; first make sure that no staging or test cluster wrote that timeline:"), restore));
    }

    /// Only `raftd recover assemble` can tell how far such data reaches, so it also compares the archive.
    private RecoveryAdvice withUnreadData() {
        String unread = seats(Seat::hasUnreadData).stream().map(Seat::label).collect(Collectors.joining(" and "));
        List<String> assemble = script.fromDirectories(location);
        ArchiveComparison comparison = comparison();
        if (comparison != null && comparison.newer() != ArchiveComparison.Newer.LOG && !comparison.continuesLog()) {
            List<String> lines = new ArrayList<>();
            lines.add(RestoreScript.comment(ArchiveComparison.next(comparison, "use the commands below")));
            lines.addAll(notAdvised("To use only the directories, and lose the writes that only the archive has:",
                    script.fromDirectories(null)));
            return undecided("the data of " + unread + " cannot be combined with the archive; choose one of them", lines);
        }
        if (survivor() == null && !seats(Seat::isSilent).isEmpty()) {
            return undecided(startAll(), notAdvised("If that data is permanently lost:", assemble));
        }
        return decided("directories", "the newest writes may be on " + unread + ", so combine all remaining data", assemble);
    }

    private String startAll() {
        return "the newest data may be on " + silent() + "; start all members, on empty volumes if theirs are lost, " + AGAIN;
    }

    private RecoveryAdvice withSurvivor(Seat survivor) {
        ArchiveComparison comparison = comparison();
        List<String> recover = script.fromSurvivor(survivor, hasSelfRepair, List.of());
        if (comparison == null) {
            return decided("survivor", "there is no --backup-to, so continue with the log of " + survivor.label()
                    + ", unless you have a newer snapshot file", recover);
        }
        List<String> restore = script.fromArchive(comparison.location(), comparison.restoreOptions());
        List<String> recoverAnyway = notAdvised("To continue with that log, and lose the writes that only the archive has:",
                script.fromSurvivor(survivor, hasSelfRepair, List.of("--i-accept-losing-writes")));
        List<String> either = Stream
                .concat(notAdvised("To restore the archive, and lose the writes that only that log has:", restore).stream(),
                        recoverAnyway.stream())
                .toList();
        return switch (comparison.newer()) {
            case LOG -> decided("survivor", "the log of " + survivor.label() + " has all that the archive has, so continue with that log",
                    recover);
            case ARCHIVE -> comparison.containsLog()
                    ? decided("archive", "the archive is newer than the log of " + survivor.label() + ", so restore the archive", restore)
                    : undecided("the archive is newer than the log of " + survivor.label() + ", but may continue another history, as after "
                            + "a restore or a rollback; choose one of them", either);
            case DIVERGED -> undecided("the log of " + survivor.label() + " and the archive have different histories, as after a rollback; "
                    + "choose one of them", either);
            case UNKNOWN, UNRELATED -> undecided("the log of " + survivor.label()
                    + " cannot be compared with the archive; make this cluster's archive readable, " + AGAIN, recoverAnyway);
        };
    }

    private RecoveryAdvice withoutSurvivor() {
        ArchiveComparison comparison = comparison();
        if (archive instanceof ArchiveFinding.Present newest && !newest.rivals().isEmpty()) {
            return undecided("several clusters have written to the archive at the same time; restore the timeline of this one",
                    Stream.concat(Stream.of(newest), newest.rivals().stream()).flatMap(this::restoreIfOwn).toList());
        }
        if (archive instanceof ArchiveFinding.Present newest) {
            List<ArchivedTimeline> others = newest.sites().alternativesTo(newest.timeline(),
                    script.seats().stream().map(Seat::peerUrl).toList());
            if (!others.isEmpty()) {
                return undecided("the last timeline ran at other peer URLs, perhaps as a rehearsal; restore the timeline of this cluster",
                        Stream.concat(others.reversed().stream().flatMap(other -> restoreEarlier(newest, other)), restoreIfOwn(newest))
                                .toList());
            }
        }
        boolean isRestorable = comparison != null && comparison.newer() == ArchiveComparison.Newer.ARCHIVE;
        List<String> restore = comparison != null && isRestorable
                ? script.fromArchive(comparison.location(), comparison.restoreOptions())
                : List.of();
        if (!seats(Seat::isSilent).isEmpty()) {
            return withSilentMembers(restore);
        }
        List<String> lines = new ArrayList<>(restore);
        lines.addAll(notAdvised("To give up the data and start an empty cluster instead, while the members wait:", script.startEmpty()));
        if (isRestorable) {
            return decided("archive", "no member has usable data, so restore the archive", lines);
        }
        return undecided(comparison == null
                ? "no member has usable data, and there is no --backup-to; attach the volumes, or run 'raftd restore' with a snapshot file"
                : "no member has usable data, and no archive can be restored; make the archive readable, " + AGAIN, lines);
    }

    /// @param restore empty if the archive cannot be restored
    private RecoveryAdvice withSilentMembers(List<String> restore) {
        List<String> lines = new ArrayList<>(inspections("If a member has data but cannot start, compare that data:", Seat::isSilent));
        if (!restore.isEmpty()) {
            lines.addAll(notAdvised("If the archive is newer, or that data is permanently lost:", restore));
        }
        return undecided(startAll(), lines);
    }

    private Stream<String> restoreIfOwn(ArchiveFinding.Present timeline) {
        ArchiveComparison found = new ArchiveComparison(null, timeline.location(), timeline);
        List<String> lines = timeline.end() == null ? List.of() : script.fromArchive(timeline.location(), found.restoreOptions());
        return notAdvised("For cluster " + Identity.hex(timeline.clusterId()) + ", " + found.archiveText(), lines).stream();
    }

    private Stream<String> restoreEarlier(ArchiveFinding.Present newest, ArchivedTimeline other) {
        return notAdvised("For the earlier cluster " + Identity.hex(other.clusterId()) + ":",
                script.fromArchive(newest.location(), List.of("--timeline", other.label()))).stream();
    }

    private List<String> inspections(String heading, Predicate<Seat> condition) {
        return notAdvised(heading, seats(condition).stream().flatMap(seat -> script.inspect(seat, location).stream()).toList());
    }

    /// Turns commands into comments, so that pasting the whole script does not run them.
    static List<String> notAdvised(String heading, List<String> lines) {
        return Stream.concat(Stream.of(heading), lines.stream().map(line -> "  " + line)).map(RestoreScript::comment).toList();
    }

    private RecoveryAdvice decided(String source, String sentence, List<String> lines) {
        return new RecoveryAdvice(source, condition() + sentence, evidence(), seats(Seat::isSilent).isEmpty()
                ? lines
                : notAdvised("To give up " + silent() + ", and lose the writes that no other member or archive has:", lines));
    }

    String condition() {
        return seats(Seat::isSilent).isEmpty() ? "" : "only if the data of " + silent() + " is permanently lost: ";
    }

    private RecoveryAdvice undecided(String sentence, List<String> lines) {
        return new RecoveryAdvice(RecoveryAdvice.UNDECIDED, sentence, evidence(), lines);
    }

    private List<String> evidence() {
        Stream<String> members = script.seats().stream().map(seat -> seat.label() + ": " + state(seat));
        return Stream.concat(members, Stream.ofNullable(comparison()).map(ArchiveComparison::archiveText)).toList();
    }

    private static String state(Seat seat) {
        LogEnd log = seat.site().log();
        if (log != null) {
            return "its log ends at " + ArchiveComparison.entry(log.index(), log.term());
        }
        return seat.isSilent()
                ? "it did not report its data; if that is damaged but not gone, use 'raftd recover assemble'"
                : "its data directory is " + seat.site().condition();
    }

    private @Nullable ArchiveComparison comparison() {
        Seat survivor = survivor();
        return location == null ? null : new ArchiveComparison(survivor == null ? null : log(survivor), location, archive);
    }

    private @Nullable Seat survivor() {
        return seats(seat -> seat.site().log() != null).stream().max(Comparator.comparing(DisasterRules::log, LogEnd.UP_TO_DATE))
                .orElse(null);
    }

    private static LogEnd log(Seat running) {
        return Objects.requireNonNull(running.site().log());
    }

    private String silent() {
        return seats(Seat::isSilent).stream().map(Seat::label).collect(Collectors.joining(" and "));
    }

    private List<Seat> seats(Predicate<Seat> condition) {
        return script.seats().stream().filter(condition).toList();
    }
}
