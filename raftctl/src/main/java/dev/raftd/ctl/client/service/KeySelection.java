package dev.raftd.ctl.client.service;

import dev.raftd.api.Bytes;
import dev.raftd.api.Paths;
import dev.raftd.ctl.client.RequestTarget;

/// Selects the keys to list.
///
/// @param revision     revision to read at, 0 for the current one
/// @param serializable whether to read the connected member's own state, which may be stale
/// @param keysOnly     whether to omit the values
public record KeySelection(Bytes prefix, long revision, boolean serializable, boolean keysOnly) {
    public static KeySelection of(Bytes prefix) {
        return new KeySelection(prefix, 0, false, false);
    }

    /// The same keys at another revision.
    public KeySelection at(long otherRevision) {
        return new KeySelection(prefix, otherRevision, serializable, keysOnly);
    }

    RequestTarget target(String name, Object value) {
        RequestTarget target = new RequestTarget(Paths.KV).parameter("prefix", prefix).parameter(name, value)
                .parameter("serializable", serializable);
        if (keysOnly) {
            target.parameter("keysOnly", true);
        }
        return revision == 0 ? target : target.parameter("revision", revision);
    }
}
