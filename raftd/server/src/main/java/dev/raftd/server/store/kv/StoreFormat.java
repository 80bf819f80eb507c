package dev.raftd.server.store.kv;

import dev.raftd.raftpb.Entry;
import dev.raftd.server.store.legacy.LegacyResult;
import dev.raftd.server.store.mvcc.Position;
import dev.raftd.server.store.mvcc.Versions;
import dev.raftd.server.store.mvcc.View;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The [FormatLevel] of a store, and the rules that differ for a store that started at [FormatLevel#LEGACY]. Confined to the raft loop.
///
///     BASE ── the log's first command is a legacy one ──> LEGACY
///      └───────── a command above the base level ───────────┴──> that level ──> higher levels
final class StoreFormat {
    /// The result of a command that [#admit] rejects.
    static final ApplyResult OUT_OF_ORDER = new ApplyResult.NewerFormat(FormatLevel.LEGACY,
            "command format 1 after commands in a later format");

    private final Versions versions;
    private final Contents contents;
    private int level;
    /// Null unless the store is at [FormatLevel#LEGACY].
    private @Nullable LegacyStore legacy;

    StoreFormat(Versions versions, Contents contents, View view) {
        this.versions = versions;
        this.contents = contents;
        level = FormatLevel.of(view);
        legacy = level == FormatLevel.LEGACY ? new LegacyStore(versions, contents) : null;
    }

    int level() {
        return level;
    }

    /// Never lowers the level. A legacy store skips the base level, whose commands were applied without its data.
    void raise(int next) {
        if (next > Math.max(level, FormatLevel.BASE)) {
            level = next;
            FormatLevel.set(contents, next);
            legacy = null;
        }
    }

    /// Moves the store to the level of its next command.
    ///
    /// @param isFirst whether the store has applied no command yet
    /// @return false for a legacy command that follows commands in a later format
    boolean admit(int commandLevel, boolean isFirst) {
        if (commandLevel != FormatLevel.LEGACY) {
            raise(commandLevel);
            return true;
        }
        if (level == FormatLevel.BASE && isFirst) {
            // only the first command of a log shows that the store did not start at the base level
            level = FormatLevel.LEGACY;
            FormatLevel.set(contents, level);
            legacy = new LegacyStore(versions, contents);
        }
        return legacy != null && !legacy.hasEnded();
    }

    /// Applies a legacy write that [#admit] has accepted.
    ///
    /// @return the new compacted revision
    long replay(Entry e, Proposal proposal, long compacted) {
        return Objects.requireNonNull(legacy).write(e, proposal, compacted);
    }

    /// The command to run in place of the proposed one; see [LegacyStore#effect].
    Command effect(Entry e, Command proposed) {
        return legacy == null ? proposed : legacy.effect(e, proposed);
    }

    /// Returns null unless the idempotency key was used at [FormatLevel#LEGACY] and is still remembered.
    @Nullable
    ApplyResult answerLegacyRepeat(Entry e, Proposal p, RequestId.IdempotencyKey id, long revision) {
        LegacyResult original = legacy == null ? LegacyResult.find(versions, id.key()) : null;
        if (original == null || original.index() < e.index() - IdempotencyTable.ENTRIES_KEPT) {
            return null;
        }
        WriteResult result = LegacyStore.repeat(original, p);
        if (result == null) {
            WriteResult refused = new WriteResult.WriteRefused(revision, StoreRefusal.REQUEST_ID_REUSED);
            return new ApplyResult.AppliedWrite(p.origin(), e.index(), e.term(), refused);
        }
        return new ApplyResult.AppliedWrite(p.origin(), original.index(), original.term(), result);
    }

    /// The hash of a store that was loaded at a position. A legacy snapshot contains none.
    long loadedHash(Position position, long content) {
        return legacy == null ? position.hash() : legacyHash(position.index(), position.revision(), content);
    }

    /// The hash after an entry; see [StateHash#roll].
    long rollHash(long previous, long index, long revision, long content, long change) {
        return legacy == null ? StateHash.roll(previous, index, revision, content, change) : legacyHash(index, revision, content);
    }

    /// Does not include earlier states, because a member that starts from a legacy snapshot cannot know them.
    private static long legacyHash(long index, long revision, long content) {
        return StateHash.roll(0, index, revision, content, 0);
    }
}
