package dev.raftd.server.access.gate;

import dev.raftd.api.Bytes;
import dev.raftd.api.ChangeAuthors.ChangeAuthor;
import dev.raftd.api.ChangeAuthors;
import dev.raftd.api.ClientRoom;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.PastChange.ChangeFilter;
import dev.raftd.api.SpaceTrend;
import dev.raftd.api.Workload;
import dev.raftd.server.access.accounting.Accounts;
import dev.raftd.server.access.accounting.RecentAuthors;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.insight.space.SpaceTracker;
import dev.raftd.server.replica.watch.WatchMemory;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.ChangeQuery.ChangePosition;
import dev.raftd.server.store.kv.ChangeQuery;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.StoreView;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// What clients do on this member. A caller sees all clients, but only the prefixes and keys that it may read. Thread-safe.
public final class WorkloadGate {
    private final Guard guard;
    private final Accounts accounts;
    private final RecentAuthors authors;
    private final WatchMemory watchMemory;
    private final Supplier<ClientRoom> room;
    private final Executor pool;
    private final SpaceTracker tracker;
    private final UnusedLeases unusedLeases = new UnusedLeases();

    WorkloadGate(Guard guard, Accounts accounts, RecentAuthors authors, WatchMemory watchMemory, Executor pool, SpaceTracker tracker,
            Supplier<ClientRoom> room) {
        this.room = room;
        this.guard = guard;
        this.accounts = accounts;
        this.authors = authors;
        this.watchMemory = watchMemory;
        this.pool = pool;
        this.tracker = tracker;
    }

    /// Counts a request that a protocol refused before it could call the gate.
    public void refused(Caller caller, ErrorCode code) {
        guard.meter().other(caller).book(code);
    }

    public void clients(Caller caller, Accounts.Window window, Reply<ClientsResponse> reply) {
        Predicate<KeyRange> mayRead = readableBy(caller);
        guard.run(caller, Action.Administration.DIAGNOSE, reply,
                _ -> reply.ok(accounts.report(window).restricted(prefixes(mayRead), keys(mayRead))));
    }

    /// Who changed a key through this member, before a revision.
    public void authors(Caller caller, Bytes key, long before, Reply<ChangeAuthors> reply) {
        KeyRange keys = KeyRange.of(key);
        guard.read(caller, new Action.ReadKeys(keys), true, reply, view -> pool.execute(() -> {
            Set<Long> known = new HashSet<>();
            authors.of(revision -> revision < before).forEach(author -> known.add(author.revision()));
            Set<Long> changes = new HashSet<>();
            try (view) {
                view.versions(keys, version -> {
                    if (known.contains(version.modRevision())) {
                        changes.add(version.modRevision());
                    }
                    return true;
                });
            }
            reply.ok(new ChangeAuthors(authors.of(changes::contains), List.of(), null));
        }));
    }

    /// Who made these revisions through this member, as far as they changed the keys. The store cannot tell that for a compacted revision,
    /// so only a caller that may read all keys gets its author.
    public void authors(Caller caller, KeyRange keys, Set<Long> revisions, Reply<ChangeAuthors> reply) {
        boolean readsAll = readableBy(caller).test(KeyRange.ALL);
        guard.read(caller, new Action.ReadKeys(keys), true, reply, view -> pool.execute(() -> {
            ChangeQuery query = new ChangeQuery(keys, ChangeFilter.ALL, false);
            List<ChangeAuthor> known = authors.of(revisions::contains);
            try (view) {
                known.removeIf(author -> !readsAll
                        && query.scan(view, new ChangePosition(author.revision(), 0), author.revision(), _ -> false) == null);
            }
            reply.ok(new ChangeAuthors(known, List.of(), null));
        }));
    }

    /// The evidence for the causes that concern clients, with all keys. Only for the member's own use: one thread calls it every second.
    public Workload sample() {
        try (StoreView view = guard.store()) {
            unusedLeases.update(view, guard.leaseCount());
        }
        return own();
    }

    private Workload own() {
        return new Workload(accounts.report(Accounts.Window.RECENT), accounts.report(Accounts.Window.HOUR),
                watchMemory.percent(), unusedLeases.count(), tracker.trend(), room.get(), tracker.earlyCompaction());
    }

    public static Workload withoutKeys(Workload workload) {
        return restricted(workload, _ -> false);
    }

    Workload shownTo(Caller caller, boolean withKeys) {
        return withKeys ? restricted(own(), readableBy(caller)) : withoutKeys(own());
    }

    private Predicate<KeyRange> readableBy(Caller caller) {
        AuthState state = guard.forReports(guard.auth());
        return keys -> Policy.check(caller, new Action.ReadKeys(keys), state) == null;
    }

    private static Workload restricted(Workload all, Predicate<KeyRange> mayRead) {
        SpaceTrend space = all.space();
        return new Workload(all.clients().masked(prefixes(mayRead), keys(mayRead)), all.hour().masked(prefixes(mayRead), keys(mayRead)),
                all.watchMemoryPercent(),
                all.leasesWithoutKeys(), space == null ? null : space.restricted(prefixes(mayRead)), all.room(), all.earlyCompaction());
    }

    private static Predicate<Bytes> prefixes(Predicate<KeyRange> mayRead) {
        return prefix -> mayRead.test(KeyRange.prefix(prefix));
    }

    private static Predicate<Bytes> keys(Predicate<KeyRange> mayRead) {
        return key -> mayRead.test(KeyRange.of(key));
    }
}
