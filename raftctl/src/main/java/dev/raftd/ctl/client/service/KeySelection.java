package dev.raftd.ctl.client.service;

import dev.raftd.api.Bytes;
import dev.raftd.api.Paths;
import dev.raftd.ctl.client.RequestTarget;
import org.jspecify.annotations.Nullable;

/// Selects the keys to list.
///
/// @param prefix       with an `end`, the first key of the range instead
/// @param end          the first key after the range, empty for no upper bound; null for the keys with the prefix
/// @param revision     revision to read at, 0 for the current one
/// @param serializable whether to read the connected member's own state, which may be stale
/// @param keysOnly     whether to omit the values
public record KeySelection(Bytes prefix, @Nullable Bytes end, long revision, boolean serializable, boolean keysOnly) {
    public KeySelection(Bytes prefix, long revision, boolean serializable, boolean keysOnly) {
        this(prefix, null, revision, serializable, keysOnly);
    }

    public static KeySelection of(Bytes prefix) {
        return new KeySelection(prefix, 0, false, false);
    }

    /// The same keys at another revision.
    public KeySelection at(long otherRevision) {
        return new KeySelection(prefix, end, otherRevision, serializable, keysOnly);
    }

    RequestTarget target(String name, Object value) {
        RequestTarget target = new RequestTarget(Paths.KV).parameter(end == null ? "prefix" : "from", prefix).parameter(name, value)
                .parameter("serializable", serializable);
        if (end != null) {
            target.parameter("end", end);
        }
        if (keysOnly) {
            target.parameter("keysOnly", true);
        }
        return revision == 0 ? target : target.parameter("revision", revision);
    }
}
