package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.View;
import dev.raftd.server.store.mvcc.Visitor;
import org.jspecify.annotations.Nullable;

/// The keys of a view at a revision.
record ViewReader(View view, long revision) implements RangeReader {
    @Override
    public @Nullable KeyVersion get(Bytes key) {
        return view.get(key, revision);
    }

    @Override
    public void visit(KeyRange keys, Visitor<KeyVersion> visitor) {
        view.range(keys.from(), keys.to(), revision, visitor);
    }

    @Override
    public long count(KeyRange keys) {
        return view.count(keys.from(), keys.to(), revision);
    }
}
