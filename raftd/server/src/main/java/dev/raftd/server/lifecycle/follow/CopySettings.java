package dev.raftd.server.lifecycle.follow;

import dev.raftd.server.store.kv.StoreView;
import java.util.List;

/// What a [CopyDriver] needs to know about its member.
///
/// @param urls      the value of `--follow`; empty to use the URLs in the store
/// @param partBytes the size above which a revision is split into several entries
public record CopySettings(List<String> urls, MemberLimits limits, KeysHasher hasher, int partBytes) {
    /// Above the largest request that etcd accepts by default.
    public static final int PART_BYTES = 2 << 20;

    /// What the source's clients would meet on this member.
    ///
    /// @param indexBytes 0 for no limit
    /// @param hasTls     whether a client URL uses TLS
    public record MemberLimits(long requestBytes, long operations, long indexBytes, boolean hasTls) {}

    /// Computes etcd's `HashKV`.
    @FunctionalInterface
    public interface KeysHasher {
        int hash(StoreView view, long revision);
    }

    public CopySettings {
        urls = List.copyOf(urls);
    }
}
