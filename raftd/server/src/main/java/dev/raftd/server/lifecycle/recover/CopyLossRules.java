package dev.raftd.server.lifecycle.recover;

import dev.raftd.api.RecoveryAdvice;
import dev.raftd.server.lifecycle.archive.ArchiveFinding;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The advice after a loss for a cluster that is or was a copy. Restored or recovered data accepts writes, so it is advised only on proof
/// that the copy has replaced its source. No IO.
///
/// @param own the store of this member; null if it does not run
public record CopyLossRules(DisasterRules rules, @Nullable OwnStore own) {
    public record OwnStore(boolean isCopy, long revision) {}

    /// The answer of the source to a linearizable read.
    public record SourceState(long revision, boolean isFenced) {}

    /// @param ordinary the advice for a cluster that never was a copy
    /// @param source   null if it has not answered
    public RecoveryAdvice advice(RecoveryAdvice ordinary, @Nullable SourceState source) {
        if (ordinary.script().isEmpty()) {
            return ordinary;
        }
        List<String> evidence = join(ordinary.evidence(), List.of(source == null
                ? "the source does not answer"
                : "the source is at revision " + source.revision + (source.isFenced ? ", and is fenced" : ", and is not fenced")));
        List<String> takeOver = RestoreScript.withoutFollow(ordinary.script());
        boolean isAhead = source != null && newestRevision() > source.revision;
        if ((own != null && !own.isCopy) || (source != null && source.isFenced && isAhead)) {
            return new RecoveryAdvice(ordinary.source(), "this cluster has replaced its source; " + ordinary.sentence(), evidence,
                    takeOver);
        }
        List<String> ifReplaced = DisasterRules.notAdvised("Only if this cluster was switched or promoted, or the source is lost ("
                + ordinary.sentence() + "):", takeOver);
        List<String> newCopy = rules.script().newCopy(rules.hasSelfRepair(), rules.location() != null);
        String doubt = doubt(source, isAhead);
        if (doubt != null) {
            return new RecoveryAdvice(RecoveryAdvice.UNDECIDED, "this cluster is or was a copy, and " + doubt
                    + "; find out which cluster has accepted the last writes, because a restore beside that one gives two writable clusters",
                    evidence, join(DisasterRules.notAdvised("If another cluster has the last writes, copy it again "
                            + "(for a fenced source, first read 'raftctl why --explain source_fenced'):", newCopy), ifReplaced));
        }
        if (rules.hasQuorum()) {
            return new RecoveryAdvice("source",
                    "this cluster is a copy, and its source has the writes, so do not restore; after a rollback, "
                            + "run 'raftctl backup clear-alarm'; if the archive is another cluster's, use a new --backup-to",
                    evidence, List.of());
        }
        return new RecoveryAdvice("source",
                rules.condition() + "this cluster is a copy, and its source has the writes, so start a new copy",
                evidence, join(newCopy, ifReplaced));
    }

    /// Why the source may lack writes of this cluster; null if nothing suggests that.
    private @Nullable String doubt(@Nullable SourceState source, boolean isAhead) {
        if (source == null) {
            return "its source does not answer";
        } else if (source.isFenced) {
            return "this or another copy has fenced its source";
        } else if (isAhead) {
            return "it has had a later revision than its source";
        } else if (rules.archive() instanceof ArchiveFinding.Unknown
                || (own == null && rules.location() != null && newestRevision() == 0)) {
            return "its archive cannot be compared with its source";
        }
        return own == null && rules.script().seats().stream().anyMatch(Seat::hasData)
                ? "only its remaining data shows whether it was switched or promoted"
                : null;
    }

    private long newestRevision() {
        ArchiveFinding.RestorableEnd end = rules.archive() instanceof ArchiveFinding.Present present ? present.end() : null;
        return Math.max(own == null ? 0 : own.revision, end == null ? 0 : end.revision());
    }

    private static List<String> join(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
