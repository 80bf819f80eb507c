package dev.raftd.server.store.kv;

import dev.raftd.api.Limit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a client's command.
public sealed interface WriteResult {
    /// The store's revision after the command.
    long revision();

    /// The command took effect.
    ///
    /// @param succeeded whether the compares of a [Write] held; true for other commands
    /// @param results   one for each operation that ran; empty for other commands
    record Applied(long revision, boolean succeeded, List<OperationResult> results) implements WriteResult {
        public Applied {
            results = List.copyOf(results);
        }

        /// For commands other than a [Write].
        Applied(long revision) {
            this(revision, true, List.of());
        }
    }

    /// The command took effect when it was first sent with its request id, but the data needed for its result has since been compacted.
    record AppliedBefore(long revision) implements WriteResult {}

    /// The command took effect, but its result is too large to read while it is applied, or has values that are on disk.
    /// [StoreView#open] returns the whole result.
    ///
    /// @param before the store's revision before the write
    /// @param isSmall whether the result is small enough to copy into memory, and only needs the disk
    record DeferredRead(long revision, Write write, long before, boolean isSmall) implements WriteResult {}

    /// The command changed nothing.
    ///
    /// @param auth  the details of [StoreRefusal#AUTH]; otherwise null
    /// @param quota the details of [StoreRefusal#PREFIX_QUOTA], unless the result is a repeat; otherwise null
    record WriteRefused(long revision, StoreRefusal refusal, @Nullable AuthRefusal auth, @Nullable Limit quota) implements WriteResult {
        public WriteRefused(long revision, StoreRefusal refusal, @Nullable AuthRefusal auth) {
            this(revision, refusal, auth, null);
        }

        public WriteRefused(long revision, StoreRefusal refusal) {
            this(revision, refusal, null);
        }

        public WriteRefused(long revision, AuthRefusal auth) {
            this(revision, StoreRefusal.AUTH, auth);
        }
    }
}
