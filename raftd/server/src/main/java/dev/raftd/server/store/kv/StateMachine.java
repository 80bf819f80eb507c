package dev.raftd.server.store.kv;

import dev.raftd.confchange.ConfChangeException;
import dev.raftd.confchange.Restore;
import dev.raftd.raft.RawNode;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.ConfChangeI;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import org.jspecify.annotations.Nullable;

/// Applies committed entries to a store and its configuration. Members, restores and recoveries all use it, so that a log has only one
/// meaning. Confined to one thread.
public final class StateMachine {
    /// A valid change, and the configuration after it.
    public record Transition(ConfChangeI change, ConfState after) {}

    private final KvStore store;
    private final @Nullable RawNode core;
    private ConfState conf;

    /// @param conf the configuration at the store's index
    /// @param core the core of a running member, which must follow each change; null in a replay
    public StateMachine(KvStore store, ConfState conf, @Nullable RawNode core) {
        this.store = store;
        this.conf = conf;
        this.core = core;
    }

    /// The configuration at the last applied entry.
    public ConfState conf() {
        return conf;
    }

    /// Applies the next entry. The caller must stop at [ApplyResult.NewerFormat].
    public ApplyResult apply(Entry e) {
        if (e.type() == EntryType.NORMAL) {
            return store.apply(e);
        }
        Transition next = transition(conf, e);
        if (next == null) {
            store.skip(e);
            return new ApplyResult.Skipped("invalid configuration change");
        }
        store.applyConfChange(e, next.change);
        // the two differ only in a founder's first entries, because its core starts with all founders
        conf = core == null ? next.after : core.applyConfChange(next.change);
        return ApplyResult.NOTHING;
    }

    /// The effect of an entry with a configuration change; null if it is skipped because it cannot be decoded or applied. No correct
    /// leader appends such an entry, but a member must not halt because of what another member sent.
    public static @Nullable Transition transition(ConfState before, Entry e) {
        try {
            ConfChangeI change = Codec.decodeConfChange(e);
            return new Transition(change, Restore.after(before, change.asV2()));
        } catch (CodecException | ConfChangeException invalid) {
            return null;
        }
    }
}
