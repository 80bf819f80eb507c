package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.View;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a store knows about the timelines of archives from which it descends. Immutable.
///
///     row      archivedMillis  count tenure*  count loss*                         counts have 4 bytes, other numbers 8, big-endian
///     tenure   timeline id term endIndex endRevision isInherited(1 byte)
///     loss     timeline afterRevision lastRevision flags(1 byte: 1 endsAtGap, 2 isPassed)
///
/// @param tenures        the most recent ones, oldest first
/// @param losses         the rollbacks that no operator has acknowledged
/// @param archivedMillis when the last tenure began, the archive had all changes up to this time; 0 if that is unknown
public record Ancestry(List<Tenure> tenures, List<LostChanges> losses, long archivedMillis) {
    public static final Ancestry NONE = new Ancestry(List.of(), List.of(), 0);
    /// The limit of both lists. It is part of the format.
    public static final int ROWS_MAX = 64;
    /// How far a return to older data advances the revision. It is part of the format. At 10,000 writes a second, it covers a day.
    public static final long REVISION_STEP = 1_000_000_000;

    private static final int ENDS_AT_GAP = 1;
    private static final int IS_PASSED = 2;
    private static final int TENURE_BYTES = 5 * Long.BYTES + 1;
    private static final int LOSS_BYTES = 3 * Long.BYTES + 1;

    /// The store after an entry.
    public record StorePoint(long index, long revision) {
        public static final StorePoint ORIGIN = new StorePoint(0, 0);
        public static final StorePoint UNBOUNDED = new StorePoint(Long.MAX_VALUE, Long.MAX_VALUE);

        public StorePoint min(StorePoint other) {
            return new StorePoint(Math.min(index, other.index), Math.min(revision, other.revision));
        }
    }

    /// The right of one term's leader to append the entries up to the end of that term to a timeline.
    ///
    /// @param id          unique; 0 if the store was instead replayed from the timeline, up to `end`
    /// @param end         the last entry of the term in this store's history; unbounded while the term lasts
    /// @param isInherited whether it belongs to a former cluster, from which this one was restored or recovered
    public record Tenure(long timeline, long id, long term, StorePoint end, boolean isInherited) {}

    /// Changes in a timeline that the cluster had, but no longer has.
    ///
    /// @param lastRevision the last one that can be restored
    /// @param endsAtGap    whether later changes are missing from the archive, too
    /// @param isPassed     whether an operator has since restored or recovered this store; needs [FormatLevel#ROLLBACKS]
    public record LostChanges(long timeline, long afterRevision, long lastRevision, boolean endsAtGap, boolean isPassed) {
        public LostChanges(long timeline, long afterRevision, long lastRevision, boolean endsAtGap) {
            this(timeline, afterRevision, lastRevision, endsAtGap, false);
        }

        /// The last of the losses for which a store refuses requests; null for none. A copy gets its writes again from its source.
        static @Nullable LostChanges lastOpen(List<LostChanges> losses, @Nullable FollowState follow, long revision) {
            if (losses.isEmpty()) {
                return null;
            }
            long copied = follow == null ? -1 : follow.copiedRevision(revision);
            return losses.reversed().stream().filter(loss -> !loss.isPassed && loss.lastRevision > copied).findFirst().orElse(null);
        }
    }

    public Ancestry {
        tenures = newest(tenures);
        losses = newest(losses);
    }

    private static <T> List<T> newest(List<T> all) {
        return List.copyOf(all.subList(Math.max(0, all.size() - ROWS_MAX), all.size()));
    }

    public List<Tenure> tenuresIn(long timeline) {
        return tenures.stream().filter(tenure -> tenure.timeline == timeline).toList();
    }

    /// Returns null unless this cluster's leader of the term may append to the timeline.
    public @Nullable Tenure tenure(long timeline, long term) {
        return tenuresIn(timeline).stream().filter(tenure -> tenure.term == term && !tenure.isInherited).findFirst().orElse(null);
    }

    /// Whether two stores of one cluster had different leaders in the same term, as after a rollback.
    public boolean contradicts(Ancestry other) {
        return tenures.stream().filter(own -> !own.isInherited && !other.hasTenure(each -> each.id == own.id))
                .anyMatch(own -> other.hasTenure(each -> each.term == own.term));
    }

    private boolean hasTenure(Predicate<Tenure> condition) {
        return tenures.stream().filter(each -> !each.isInherited).anyMatch(condition);
    }

    /// @param term that of the command's entry
    Ancestry after(TimelineCommand command, long term) {
        return switch (command) {
            case TimelineCommand.BeginTenure begin -> begin.term() == term && tenure(begin.timeline(), term) == null ? with(begin) : this;
            case TimelineCommand.ClearLosses _ -> new Ancestry(tenures, List.of(), archivedMillis);
        };
    }

    private Ancestry with(TimelineCommand.BeginTenure begin) {
        Tenure added = new Tenure(begin.timeline(), begin.id(), begin.term(), StorePoint.UNBOUNDED, false);
        return new Ancestry(Stream.concat(tenures.stream(), Stream.of(added)).toList(),
                Stream.concat(losses.stream(), begin.losses().stream()).distinct().toList(), begin.archivedMillis());
    }

    /// @param last the last entry of a term
    Ancestry afterTerm(StorePoint last) {
        return new Ancestry(ended(last, false), losses, archivedMillis);
    }

    /// The ancestry of a new cluster that starts with the store at this point.
    public Ancestry inheritedAt(StorePoint last) {
        return new Ancestry(ended(last, true), losses.stream()
                .map(loss -> new LostChanges(loss.timeline, loss.afterRevision, loss.lastRevision, loss.endsAtGap, true)).toList(),
                archivedMillis);
    }

    private List<Tenure> ended(StorePoint last, boolean isInherited) {
        return tenures.stream().map(each -> new Tenure(each.timeline, each.id, each.term,
                each.end.equals(StorePoint.UNBOUNDED) ? last : each.end, each.isInherited || isInherited)).toList();
    }

    static Ancestry of(View view) {
        Bytes row = view.row(SystemTable.ANCESTRY, Bytes.EMPTY);
        return row == null ? NONE : decode(row.array());
    }

    public byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(Long.BYTES + 2 * Integer.BYTES + tenures.size() * TENURE_BYTES + losses.size() * LOSS_BYTES);
        out.putLong(archivedMillis).putInt(tenures.size());
        for (Tenure each : tenures) {
            out.putLong(each.timeline).putLong(each.id).putLong(each.term).putLong(each.end.index).putLong(each.end.revision);
            out.put((byte) (each.isInherited ? 1 : 0));
        }
        out.putInt(losses.size());
        for (LostChanges each : losses) {
            out.putLong(each.timeline).putLong(each.afterRevision).putLong(each.lastRevision);
            out.put((byte) ((each.endsAtGap ? ENDS_AT_GAP : 0) | (each.isPassed ? IS_PASSED : 0)));
        }
        return out.array();
    }

    /// @throws IllegalArgumentException if the bytes end too early
    public static Ancestry decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            long archivedMillis = in.getLong();
            List<Tenure> tenures = new ArrayList<>();
            for (int left = in.getInt(); left > 0; left--) {
                tenures.add(
                        new Tenure(in.getLong(), in.getLong(), in.getLong(), new StorePoint(in.getLong(), in.getLong()), in.get() != 0));
            }
            List<LostChanges> losses = new ArrayList<>();
            for (int left = in.getInt(); left > 0; left--) {
                losses.add(decodeLoss(in.getLong(), in.getLong(), in.getLong(), in.get()));
            }
            return new Ancestry(tenures, losses, archivedMillis);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the list of timelines is truncated", e);
        }
    }

    private static LostChanges decodeLoss(long timeline, long afterRevision, long lastRevision, int flags) {
        return new LostChanges(timeline, afterRevision, lastRevision, (flags & ENDS_AT_GAP) != 0, (flags & IS_PASSED) != 0);
    }
}
