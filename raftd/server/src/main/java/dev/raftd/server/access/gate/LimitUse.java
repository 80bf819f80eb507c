package dev.raftd.server.access.gate;

import dev.raftd.api.Bytes;
import dev.raftd.api.ClientId;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Limit;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.WriteGrowth;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// How much of one limit is used on this member. Guarded by its [Limiter], except for [#covers].
final class LimitUse {
    private static final double NANOS_PER_SECOND = 1e9;

    final Set<Limiter.LimitedWatch> watches = new HashSet<>();
    final GrowthAccount growth = new GrowthAccount();
    private final Limit selector;
    private Limit limit;
    /// A token bucket that holds the requests of one second.
    private double tokens = Double.MAX_VALUE;
    private long refilledNanos;

    LimitUse(Limit limit, long nowNanos) {
        this.limit = limit;
        selector = limit.selector();
        refilledNanos = nowNanos;
    }

    Limit selector() {
        return selector;
    }

    /// Keeps what was used under the former numbers.
    void change(Limit changed) {
        limit = changed;
    }

    /// A range belongs to the prefix in which it starts. So a flood of a small prefix does not block a list of all keys.
    boolean covers(ClientId client, List<KeyRange> ranges) {
        Bytes prefix = selector.prefix();
        if (prefix == null) {
            return client.name().equals(selector.client()) && (selector.agent() == null || client.agent().startsWith(selector.agent()));
        }
        for (KeyRange range : ranges) {
            if (range.from().startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    @Nullable
    Failure checkRate(long nowNanos) {
        Long rate = limit.rate();
        if (rate == null) {
            return null;
        }
        tokens = Math.min((double) rate, tokens + (nowNanos - refilledNanos) / NANOS_PER_SECOND * rate);
        refilledNanos = nowNanos;
        return tokens >= 1
                ? null
                : Failure.notApplied(ErrorCode.RATE_LIMITED,
                        limit.subject() + " is limited to " + rate + " requests per second on each member");
    }

    void countRequest() {
        tokens--;
    }

    boolean limitsWatches() {
        return limit.watches() != null;
    }

    /// Why there is no room for one more watch; null if there is.
    @Nullable
    Failure checkWatches() {
        Long max = limit.watches();
        return max == null || watches.size() < max
                ? null
                : Failure.notApplied(ErrorCode.TOO_MANY_WATCHES, limit.subject() + " is limited to " + max + " watches on each member");
    }

    /// The store enforces the quota of a prefix.
    boolean limitsGrowth() {
        return limit.bytes() != null && limit.prefix() == null;
    }

    /// The refusal names no size, because each depends on keys that the client may not be allowed to read.
    @Nullable
    Failure checkGrowth(WriteGrowth write, long nowNanos) {
        Long max = limit.bytes();
        if (max == null || !limitsGrowth() || growth.hasRoom(write, max, nowNanos)) {
            return null;
        }
        return Failure.notApplied(ErrorCode.QUOTA_EXCEEDED, limit.subject() + " may add " + max
                + " bytes per hour through each member, so the write does not fit; the hour ends in " + growth.minutesLeft(nowNanos)
                + " min");
    }
}
