package dev.raftd.server.store.mvcc;

/// Receives items one at a time.
@FunctionalInterface
public interface Visitor<T> {
    /// @return whether to continue
    boolean visit(T item);
}
