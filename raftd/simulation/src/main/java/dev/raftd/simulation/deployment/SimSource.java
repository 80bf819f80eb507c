package dev.raftd.simulation.deployment;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.KeyValue;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.lifecycle.follow.SourceChanges;
import dev.raftd.server.lifecycle.follow.SourceException;
import dev.raftd.server.lifecycle.follow.SourceException.SourceFault;
import dev.raftd.server.lifecycle.follow.SourceMember;
import dev.raftd.server.protocol.etcd.HashKv;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.ImportedUsers;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.World;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The three members of a simulated etcd, as a copy sees them. The first one leads.
public final class SimSource implements SourceMember.Dialer {
    public static final List<String> URLS = List.of("http://source-1", "http://source-2", "http://source-3");
    private static final long DELAY_NANOS_MAX = 40 * RunParameters.MILLIS;
    private static final long TIMEOUT_NANOS = 5 * RunParameters.SECOND;

    public enum MemberCondition {
        WELL,
        DOWN,
        /// Its calls time out, and its watches stay open without events, for ever.
        SILENT,
        /// Its calls succeed just before they would time out.
        STALLED,
        /// It has been replaced by a member of another cluster.
        FOREIGN,
        /// Its hash is wrong.
        DAMAGED,
        /// It has applied one revision more than the others.
        AHEAD
    }

    /// All histories that the source has had; the last one is current.
    public final List<SourceHistory> histories = new ArrayList<>(List.of(new SourceHistory(77)));
    public final SourceRules rules;
    /// The calls of clients other than the copy, as the metrics count them.
    public long otherCalls;
    /// How often a call that changes the source loses its answer, and may arrive late.
    public int lossPercent;
    /// Whether the copy's user has lost the role root, so that only its watch and its reads still work.
    public boolean deniesUsers;
    /// Runs when a fence has been raised.
    public Runnable onFence = () -> {};
    /// Runs when the last member has reported its revision, which is the last call of a switch.
    public Runnable onLastAnswer = () -> {};
    private final Map<String, MemberCondition> conditions = new TreeMap<>();
    /// Changes whenever the watches of a member end or hang.
    private final Map<String, Integer> epochs = new TreeMap<>();
    /// The member whose watch was last active. A former leader may open one late, and cancel it at once.
    private String watchedUrl = "";
    private final World world;
    private final SeededRandom random;
    private final LongConsumer sleep;

    SimSource(World world, LongConsumer sleep) {
        this.world = world;
        this.sleep = sleep;
        random = world.random.fork("source");
        rules = new SourceRules(this::history, world.events::nowNanos);
    }

    public SourceHistory history() {
        return histories.getLast();
    }

    public MemberCondition condition(String url) {
        return conditions.getOrDefault(url, MemberCondition.WELL);
    }

    public void set(String url, MemberCondition condition) {
        if (conditions.put(url, condition) != condition && condition != MemberCondition.WELL && condition != MemberCondition.STALLED) {
            world.coverage.hit("source member: " + condition);
            epochs.merge(url, 1, Integer::sum);
        }
    }

    public void restore(long revision, long clusterId) {
        histories.add(history().restoredAt(revision, clusterId, world.events.nowNanos()));
        URLS.forEach(url -> epochs.merge(url, 1, Integer::sum));
    }

    @Override
    public SourceMember connect(String url, long clusterId) throws SourceException {
        Connection connection = new Connection(url, clusterId);
        var _ = connection.refresh();
        return connection;
    }

    private final class Connection implements SourceMember, SourceChanges {
        private final String url;
        private final long clusterId;
        private final int epoch;

        Connection(String url, long clusterId) {
            epoch = epochs.getOrDefault(url, 0);
            this.url = url;
            this.clusterId = clusterId;
        }

        /// The source changes both before and after it computes an answer.
        private <T> T call(Function<StoreView, T> answer) throws SourceException {
            boolean hangs = condition(url) == MemberCondition.SILENT || condition(url) == MemberCondition.STALLED;
            sleep.accept(hangs ? TIMEOUT_NANOS : random.scaled(100_000, DELAY_NANOS_MAX));
            if (condition(url) == MemberCondition.DOWN || condition(url) == MemberCondition.SILENT) {
                throw new SourceException(condition(url) == MemberCondition.DOWN ? SourceFault.CLOSED : SourceFault.UNREACHABLE,
                        url + " does not answer");
            }
            if (condition(url) == MemberCondition.FOREIGN || history().clusterId != clusterId) {
                throw new SourceException(SourceFault.OTHER_CLUSTER, url + " belongs to another cluster");
            }
            T result;
            try (StoreView view = history().view()) {
                result = answer.apply(view);
            }
            sleep.accept(random.scaled(100_000, DELAY_NANOS_MAX));
            return result;
        }

        @Override
        public Facts facts() {
            return new Facts(clusterId, URLS.indexOf(url) + 1, "3.5.30", url.equals(URLS.getFirst()), 0, 0, false, rules.alarms());
        }

        @Override
        public Facts refresh() throws SourceException {
            return call(_ -> facts());
        }

        @Override
        public List<SourceVoter> voters() throws SourceException {
            return call(_ -> URLS.stream().map(each -> new SourceVoter(URLS.indexOf(each) + 1, List.of(each))).toList());
        }

        @Override
        public long revision() throws SourceException {
            long revision = call(view -> view.revision() + (condition(url) == MemberCondition.AHEAD ? 1 : 0));
            if (url.equals(URLS.getLast())) {
                onLastAnswer.run();
            }
            return revision;
        }

        @Override
        public OptionalLong revisionIfOpen() throws SourceException {
            return call(view -> view.auth().isEnabled() ? OptionalLong.empty() : OptionalLong.of(view.revision()));
        }

        @Override
        public long compactedAbove(long revision) throws SourceException {
            return call(view -> view.compactedRevision() > revision ? view.compactedRevision() : 0);
        }

        @Override
        public List<Long> leases() throws SourceException {
            return call(view -> view.leases().stream().map(Lease::id).toList());
        }

        @Override
        public SourceLease lease(long id) throws SourceException {
            return call(_ -> rules.lease(id));
        }

        @Override
        public long keyCount() throws SourceException {
            return call(view -> (long) history().moment(view.revision()).keys().size());
        }

        @Override
        public SourceUse use() throws SourceException {
            return call(_ -> new SourceUse(otherCalls, url.equals(watchedUrl) ? 1 : 0, 0, 0));
        }

        @Override
        public List<KeyValue> firstEvents(long revision) throws SourceException {
            return call(_ -> history().moment(revision).events());
        }

        @Override
        public SourceChanges changes() {
            return this;
        }

        /// Null if the answer is lost.
        private <T> @Nullable T change(Supplier<T> effect) throws SourceException {
            if (epoch != epochs.getOrDefault(url, 0)) {
                throw new SourceException(SourceFault.BROKEN, "only reads continue on a new connection to " + url);
            }
            if (!random.percent(lossPercent)) {
                return call(_ -> effect.get());
            }
            world.coverage.hit("answer lost");
            var _ = refresh();
            world.events.after(random.scaled(1, 2 * TIMEOUT_NANOS), () -> {
                var _ = effect.get();
            });
            sleep.accept(random.scaled(1, TIMEOUT_NANOS));
            return null;
        }

        @Override
        public SourceAnswer apply(Command command) throws SourceException {
            SourceAnswer answer = change(() -> rules.apply(command));
            return answer != null ? answer : new SourceFailure(Failure.unknown(ErrorCode.SOURCE_UNAVAILABLE, url + " does not answer"));
        }

        @Override
        public long renew(long lease) throws SourceException {
            return call(_ -> rules.renew(lease));
        }

        @Override
        public void setFence(long id, boolean isRaised) throws SourceException {
            if (change(() -> setAlarm(id, isRaised)) == null) {
                throw new SourceException(SourceFault.UNREACHABLE, url + " does not answer");
            }
        }

        private long setAlarm(long id, boolean isRaised) {
            rules.setAlarm(id, isRaised);
            if (isRaised) {
                onFence.run();
            }
            return id;
        }

        @Override
        public AuthVersion authVersion() throws SourceException {
            if (deniesUsers && call(view -> view.auth().isEnabled())) {
                world.coverage.hit("users denied");
                throw new SourceException(SourceFault.REFUSED, url + " denies access");
            }
            return call(view -> new AuthVersion(view.auth().isEnabled(), view.auth().revision()));
        }

        @Override
        public ImportedUsers users() throws SourceException {
            return call(SourceHistory::users);
        }

        @Override
        public KeysHash hash() throws SourceException {
            return call(view -> new KeysHash(HashKv.of(view, view.revision()) + (condition(url) == MemberCondition.DAMAGED ? 1 : 0),
                    view.revision(), view.compactedRevision()));
        }

        @Override
        public EventStream watch(long firstRevision) throws SourceException {
            return call(_ -> new SimWatch(url, firstRevision));
        }

        @Override
        public void close() {}
    }

    /// Like etcd, it accepts a future revision.
    private final class SimWatch implements SourceMember.EventStream {
        private final String url;
        private final SourceHistory watched = history();
        private final int epoch;
        private final long first;
        private final ArrayDeque<KeyValue> unsent = new ArrayDeque<>();
        private long next;
        private boolean isCreated;
        private boolean hangs;
        private boolean isCancelled;

        SimWatch(String url, long first) {
            this.url = url;
            this.first = first;
            epoch = epochs.getOrDefault(url, 0);
            next = first;
        }

        @Override
        public SourceMember.Response next() throws SourceException {
            while (true) {
                sleep.accept(random.scaled(DELAY_NANOS_MAX / 4, DELAY_NANOS_MAX));
                hangs |= condition(url) == MemberCondition.SILENT;
                if (isCancelled || (!hangs && epochs.getOrDefault(url, 0) != epoch)) {
                    world.coverage.hit(hangs ? "silent watch cancelled" : "watch broken");
                    throw new SourceException(SourceFault.UNREACHABLE, url + " has ended the watch");
                }
                watchedUrl = url;
                if (!isCreated) {
                    isCreated = true;
                    return new SourceMember.Response(List.of(), false, 0);
                }
                if (!hangs && unsent.isEmpty() && next < watched.compacted()) {
                    return new SourceMember.Response(List.of(), false, watched.compacted());
                }
                if (!hangs && fill()) {
                    return response();
                }
            }
        }

        private boolean fill() {
            for (int left = unsent.isEmpty() ? 1 + random.below(30) : 0; left > 0 && next <= watched.revision(); left--) {
                List<KeyValue> events = watched.moment(next).events();
                unsent.addAll(next == first && first == watched.compacted() ? lastOfEachKey(events) : events);
                next++;
            }
            return !unsent.isEmpty();
        }

        /// What etcd keeps of its compacted revision.
        private static List<KeyValue> lastOfEachKey(List<KeyValue> events) {
            Map<Bytes, KeyValue> last = new LinkedHashMap<>();
            events.forEach(event -> last.put(event.key(), event));
            return List.copyOf(last.values());
        }

        private SourceMember.Response response() {
            List<KeyValue> events = new ArrayList<>();
            for (int left = random.percent(30) ? 1 + random.below(unsent.size()) : unsent.size(); left > 0; left--) {
                events.add(unsent.remove());
            }
            if (!unsent.isEmpty()) {
                world.coverage.hit("fragment");
            }
            return new SourceMember.Response(events, !unsent.isEmpty(), 0);
        }

        @Override
        public void cancel() {
            isCancelled = true;
        }

        @Override
        public void close() {}
    }
}
