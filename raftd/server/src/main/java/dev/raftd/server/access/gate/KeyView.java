package dev.raftd.server.access.gate;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.api.PastChange;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.store.kv.ChangeQuery.ChangePosition;
import dev.raftd.server.store.kv.ChangeQuery;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.KeyValueScan;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.RangeResult;
import dev.raftd.server.store.kv.StoreRefusal;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.mvcc.KeyVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// The keys of some ranges as of an applied index. It never changes, and must be closed or passed to [#holding].
public final class KeyView implements AutoCloseable {
    private static final int CHANGES_MAX = 1_000;
    private static final long CHANGE_BYTES_MAX = 4 << 20;

    private final StoreView view;
    private final List<KeyRange> allowed;
    private final HeldViews views;
    private final Meter.MeteredCall call;

    KeyView(StoreView view, List<KeyRange> allowed, HeldViews views, Meter.MeteredCall call) {
        this.call = call;
        this.view = view;
        this.allowed = allowed;
        this.views = views;
    }

    private StoreView within(KeyRange keys) {
        if (allowed.stream().noneMatch(range -> range.encloses(keys))) {
            throw new IllegalArgumentException("a call reads keys outside the range that it named");
        }
        return view;
    }

    /// The parts of a range that this view may read, in order.
    public List<KeyRange> partsOf(KeyRange keys) {
        return keys.partsIn(allowed);
    }

    public long appliedIndex() {
        return view.appliedIndex();
    }

    public long revision() {
        return view.revision();
    }

    public long compactedRevision() {
        return view.compactedRevision();
    }

    /// See [StoreView#check].
    public @Nullable StoreRefusal check(long revision) {
        return view.check(revision);
    }

    public @Nullable KeyValue get(Bytes key) {
        KeyValue found = within(KeyRange.of(key)).get(key);
        call.add(found);
        return found;
    }

    /// See [StoreView#range(RangeQuery)].
    public RangeResult range(RangeQuery query) {
        RangeResult found = within(query.keys()).range(query);
        found.kvs().forEach(call::add);
        return found;
    }

    /// See [StoreView#scan].
    public KeyValueScan scan(RangeQuery query) {
        return within(query.keys()).scan(query);
    }

    /// See [StoreView#pageSize].
    public StoreView.PageSize pageSize(RangeQuery query, int limit, long bytesMax) {
        return within(query.keys()).pageSize(query, limit, bytesMax);
    }

    /// See [StoreView#key].
    public Bytes key(KeyRange keys, long revision, long position) {
        return within(keys).key(keys, revision, position);
    }

    /// See [StoreView#history].
    public List<KeyVersion> history(Bytes key) {
        return within(KeyRange.of(key)).history(key);
    }

    /// @param next where the next page starts; null on the last one
    public record ChangePage(List<PastChange> changes, @Nullable ChangePosition next) {}

    /// A page of [ChangeQuery#scan]. It can wait for the disk.
    ///
    /// @param times when a revision was committed
    public ChangePage changes(ChangeQuery query, ChangePosition from, long until, LongFunction<@Nullable Long> times) {
        List<PastChange> changes = new ArrayList<>();
        long[] bytes = {0};
        ChangePosition next = query.scan(within(query.keys()), from, until, version -> {
            if (changes.size() >= CHANGES_MAX || bytes[0] >= CHANGE_BYTES_MAX) {
                return false;
            }
            PastChange change = query.change(view, version, times.apply(version.modRevision()), null);
            bytes[0] += change.sizeBytes();
            return changes.add(change);
        });
        return new ChangePage(changes, next);
    }

    /// A body that reads this view, and closes it at its end.
    public StreamedResponse.Body holding(StreamedResponse.Body body) {
        return views.holding(view, call.until(body));
    }

    @Override
    public void close() {
        call.end();
        view.close();
    }
}
