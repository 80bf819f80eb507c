package dev.raftd.server.insight.space;

import dev.raftd.api.Alarm;
import dev.raftd.api.Bytes;
import dev.raftd.api.Capacity;
import dev.raftd.api.EarlyCompaction;
import dev.raftd.api.KeyPrefixes;
import dev.raftd.api.SpaceResponse;
import dev.raftd.api.SpaceResponse.SpaceNode;
import dev.raftd.api.SpaceTrend;
import dev.raftd.api.SpaceTrend.Growth;
import dev.raftd.api.SpaceTrend.PrefixSpace;
import dev.raftd.server.insight.space.ExpiryCounter.Expired;
import dev.raftd.server.insight.space.PrefixTree.Branch;
import dev.raftd.server.insight.space.PrefixTree.Effort;
import dev.raftd.server.insight.space.Timeline.Point;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.mvcc.KeySizes;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Follows the size of a member's store over the last hour.
public final class SpaceTracker {
    private static final List<KeyRange> ALL_KEYS = List.of(KeyRange.ALL);
    private static final Bytes REGISTRY = Bytes.utf8("/registry/");
    private static final Effort PROFILE_EFFORT = new Effort(5, SpaceQuery.LIMIT_MAX, 128, 1_500);
    private static final int REPORT_STEPS = 1_000;
    private static final int REPORT_MEASURED_MAX = 10_000;
    private static final long PROFILE_MILLIS = 10_000;
    /// The profile of a changing store is renewed sooner, as far as it is cheap.
    private static final long PAUSE_MILLIS_PER_PREFIX = 20;
    private static final int PREFIXES_MAX = 3;
    private static final long COMPACTION_REPORT_MILLIS = 600_000;

    /// The member's state at the time of a sample.
    ///
    /// @param full             the alarm `store_full`, if it is active
    /// @param keepsOldVersions whether old versions can fill the store, because they do not give way
    /// @param expired          since the previous sample
    public record MemberState(Capacity capacity, @Nullable Alarm full, boolean keepsOldVersions, boolean hasLeader, long leases,
            Expired expired) {}

    private final long member;
    private final FillForecast forecast = new FillForecast();
    private final ExpiryBursts bursts = new ExpiryBursts();
    private long profiledBytes;
    private long pauseMillis;
    private volatile Timeline<SizeProfile> profiles = new Timeline<>(2);
    private volatile long sampledMillis;
    private volatile @Nullable SpaceTrend trend;
    private long compactedMillis;
    private volatile @Nullable EarlyCompaction earlyCompaction;

    public SpaceTracker(long member) {
        this.member = member;
    }

    /// As of the last sample; null before the first one. Does not block.
    public @Nullable SpaceTrend trend() {
        return trend;
    }

    /// The newest one of the last ten minutes; null if there is none.
    public @Nullable EarlyCompaction earlyCompaction() {
        return earlyCompaction;
    }

    /// @param newest null if there was none since the last call
    public void sampleCompaction(long nowMillis, @Nullable EarlyCompaction newest) {
        if (newest != null || nowMillis - compactedMillis >= COMPACTION_REPORT_MILLIS) {
            earlyCompaction = newest;
            compactedMillis = nowMillis;
        }
    }

    /// Must be called about once a second.
    ///
    /// @param nowMillis of a clock that never goes back
    public void sample(long nowMillis, StoreView store, MemberState state) {
        sampledMillis = nowMillis;
        FillForecast.Outlook outlook = forecast.sample(nowMillis, store.usage(), state.capacity, state.keepsOldVersions);
        SpaceTrend previous = trend;
        List<PrefixSpace> largest;
        Growth growth;
        boolean isFilling = outlook.forecast().fullInMillis() >= 0;
        if (previous == null || isFilling != (previous.forecast().fullInMillis() >= 0) || (state.full == null) != (previous.full() == null)
                || isProfileDue(nowMillis, store.usage().bytes(), isFilling)) {
            PrefixTree tree = new PrefixTree(store.sizes(), ALL_KEYS);
            Branch root = tree.build(Bytes.EMPTY, PROFILE_EFFORT);
            pauseMillis = tree.measured() * PAUSE_MILLIS_PER_PREFIX;
            profiles = profiles.plus(nowMillis, new SizeProfile(store.sizes(), root));
            profiledBytes = store.usage().bytes();
            Point<SizeProfile> start = profiles.nearest(nowMillis - outlook.periodMillis());
            ToLongFunction<Branch> grown = branch -> start.value().growth(branch.keys, branch.size.bytes());
            // in the index, a large value takes no more than a small one
            boolean isIndex = state.capacity.closest().equals(Capacity.INDEX);
            largest = top(root, branch -> isIndex ? branch.size.keys() + branch.size.oldVersions() : branch.size.bytes(), grown);
            growth = new Growth(nowMillis - start.millis(), grown.applyAsLong(root), top(root, grown, grown));
        } else {
            largest = previous.largest();
            growth = previous.growth();
        }
        trend = new SpaceTrend(state.capacity, state.full, store.revision(), store.usage().oldBytes(), outlook.forecast(), largest, growth,
                bursts.sample(nowMillis, state.expired, state.leases, state.hasLeader));
    }

    private boolean isProfileDue(long nowMillis, long bytes, boolean isFilling) {
        long ageMillis = nowMillis - profiles.points().getLast().millis();
        boolean isOutdated = isFilling || 100 * Math.abs(bytes - profiledBytes) > profiledBytes;
        return ageMillis >= PROFILE_MILLIS || (isOutdated && ageMillis >= pauseMillis);
    }

    /// The prefixes with the highest measure. `/registry/` itself would tell an operator of Kubernetes nothing.
    private static List<PrefixSpace> top(Branch root, ToLongFunction<Branch> measure, ToLongFunction<Branch> grown) {
        return root.children.stream()
                .flatMap(child -> child.prefix.equals(REGISTRY) && !child.children.isEmpty() ? child.children.stream() : Stream.of(child))
                .filter(branch -> measure.applyAsLong(branch) > 0).map(branch -> narrowed(branch, measure))
                .sorted(Comparator.comparingLong(measure).reversed()).limit(PREFIXES_MAX).map(branch -> new PrefixSpace(branch.prefix,
                        branch.size.keys(), branch.size.liveBytes(), branch.size.oldBytes(), grown.applyAsLong(branch)))
                .toList();
    }

    /// Descends while one child has three quarters of the measure, but not below the prefixes by which requests are counted.
    private static Branch narrowed(Branch parent, ToLongFunction<Branch> measure) {
        return parent.children.stream().filter(child -> KeyPrefixes.size(child.prefix) == child.prefix.size())
                .max(Comparator.comparingLong(measure)).filter(child -> 4 * measure.applyAsLong(child) >= 3 * measure.applyAsLong(parent))
                .map(child -> narrowed(child, measure)).orElse(parent);
    }

    /// The tree of prefixes. Takes some milliseconds.
    ///
    /// @param readable only these keys count; sorted ranges that neither overlap nor touch
    public SpaceResponse report(StoreView store, SpaceQuery query, List<KeyRange> readable) {
        List<Point<SizeProfile>> known = profiles.points();
        PrefixTree tree = new PrefixTree(store.sizes(), readable);
        Branch root = tree.build(query.prefix(), new Effort(query.depth(), query.limit(), REPORT_STEPS, REPORT_MEASURED_MAX));
        long growthMillis = known.isEmpty() ? 0 : sampledMillis - known.getFirst().millis();
        boolean isPartial = readable.stream().noneMatch(keys -> keys.encloses(root.keys));
        return new SpaceResponse(member, store.revision(), growthMillis, node(root, branch -> growthMillis == 0
                ? 0
                : growth(known.getFirst().value(), store.sizes(), tree.visibleParts(branch.keys), readable.equals(ALL_KEYS))), isPartial);
    }

    /// An estimate depends on the size of the neighbouring keys, so only a caller who may read all keys gets one.
    private static long growth(SizeProfile start, KeySizes sizes, List<KeyRange> parts, boolean mayEstimate) {
        return parts.stream().filter(part -> mayEstimate || start.isExact(part))
                .mapToLong(part -> start.growth(part, PrefixTree.size(sizes, part).bytes())).sum();
    }

    private static SpaceNode node(Branch branch, ToLongFunction<Branch> grown) {
        return new SpaceNode(branch.prefix, branch.size.keys(), branch.size.liveBytes(), branch.size.oldVersions(), branch.size.oldBytes(),
                grown.applyAsLong(branch), branch.children.stream().map(child -> node(child, grown)).toList());
    }
}
