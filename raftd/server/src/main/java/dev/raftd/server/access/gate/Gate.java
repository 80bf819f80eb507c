package dev.raftd.server.access.gate;

import dev.raftd.server.access.accounting.Accounts;
import dev.raftd.server.access.accounting.RecentAuthors;
import dev.raftd.server.access.audit.AuditLog;
import dev.raftd.server.access.auth.AuthConfig;
import dev.raftd.server.access.fair.ReadShare;
import dev.raftd.server.access.fair.WriteTurns;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.memory.Budgets;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.lifecycle.follow.CopyDriver;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.net.ReadPool;
import dev.raftd.server.network.transport.ForwardingClient;
import dev.raftd.server.network.transport.PeerDialer;
import dev.raftd.server.replica.host.AuthListener;
import dev.raftd.server.replica.requests.Requests;
import dev.raftd.server.replica.watch.WatchMemory;
import dev.raftd.server.replica.watch.Watches;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.members.ServingRole;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The calls that clients can make, by topic, and the few facts about the member that need no caller. Thread-safe.
public final class Gate implements AuthListener, AutoCloseable {
    private static final int EXPIRY_TICKS = 10;
    private static final boolean IS_FAIR = !"false".equals(System.getProperty("raftd.fair"));

    private final Requests requests;
    private final Tokens tokens;
    private final Passwords passwords;
    private final Admission admission;
    private final AuthGate auth;
    private final ProofKeys proofKeys;
    private final RequestLimits limits;
    private final Budgets budgets;
    private final ReadPool pool = new ReadPool();
    private final HeldViews views;
    private final RequestMemory memory;
    private final KeyGate keys;
    private final LeaseGate leases;
    private final SharedRenewals renewals;
    private final MemberGate members;
    private final LimitGate clientLimits;
    private final FollowGate follow;
    private final Limiter limiter;
    private final WatchGate watches;
    private final MaintenanceGate maintenance;
    private final InspectionGate inspection;
    private final Accounts accounts;
    private final WorkloadGate workload;
    private final SpaceGate space;
    private final @Nullable WriteTurns turns;
    private final ForwardingClient forwardingClient;
    private final Forwarder forwarder;
    private long ticks;

    /// The settings for logins, and where decisions are recorded.
    public record Security(AuthConfig auth, AuditLog audit) {
        public static final Security DEFAULT = new Security(AuthConfig.DEFAULT, AuditLog.NONE);
    }

    /// Must be created before the raft loop runs, so that it sees every login.
    public Gate(HttpConfig config, RequestLimits limits, Security security, Requests requests, Watches running, PeerDialer dialer,
            Budgets budgets, @Nullable CopyDriver copy) {
        this.requests = requests;
        this.limits = limits;
        this.budgets = budgets;
        Auditor auditor = new Auditor(security.audit);
        accounts = new Accounts(config.id(), System::nanoTime);
        RecentAuthors authors = new RecentAuthors(config.id());
        turns = IS_FAIR ? new WriteTurns(System::nanoTime) : null;
        ReadShare share = IS_FAIR ? new ReadShare(Runtime.getRuntime().availableProcessors(), System::nanoTime) : null;
        Guard guard = new Guard(requests, auditor, new Meter(accounts, authors, share), turns, copy);
        tokens = Tokens.of(security.auth.tokens(), guard);
        passwords = new Passwords(security.auth.bcryptCost());
        admission = new Admission(guard, tokens, passwords, auditor);
        auth = new AuthGate(guard, tokens, passwords, auditor);
        proofKeys = new ProofKeys(requests);
        views = new HeldViews(budgets.spareStore(), requests::store);
        budgets.spareStore().onShortage(views::tick);
        Budget requestBytes = budgets.share(MemoryPlan.Share.REQUESTS);
        memory = new RequestMemory(requestBytes, config.limits().times().client().queueTimeout());
        keys = new KeyGate(guard, limits, pool, views, budgets.share(MemoryPlan.Share.SORTS));
        leases = new LeaseGate(guard, pool, views);
        renewals = new SharedRenewals(config.id(), requests.leaseSecondsMin(), config.limits().times().proxyMillis(), requests.peerCalls(),
                leases.local(requests));
        members = new MemberGate(guard);
        clientLimits = new LimitGate(guard);
        follow = new FollowGate(guard);
        limiter = guard.limiter();
        WatchMemory watchMemory = new WatchMemory(budgets);
        watches = new WatchGate(running, guard, watchMemory, views);
        space = new SpaceGate(config.id(), guard);
        HttpConfig.Connections connections = config.limits().connections();
        workload = new WorkloadGate(guard, accounts, authors, watchMemory, pool, space.tracker(),
                () -> budgets.clients().room(config.id(), connections.max(), connections.perAddressMax()));
        maintenance = new MaintenanceGate(guard, views);
        inspection = new InspectionGate(guard, workload);
        if (turns != null) {
            budgets.add("held_writes", "count", new Budget(WriteTurns.HELD_MAX, turns::held));
        }
        budgets.add("watch_history", "bytes", running.historyBudget());
        forwardingClient = new ForwardingClient(dialer, requestBytes);
        forwarder = new Forwarder(config.id(), requests, forwardingClient, config.limits().times().proxyMillis(),
                budgets.share(MemoryPlan.Share.FORWARDS), budgets.count("forwarding_connections", config.limits().counts().proxiedMax()));
    }

    @Override
    public void loggedIn(long index, AuthCommand.Login login) {
        tokens.loggedIn(index, login);
        if (login.revokedIndex() != 0) {
            watches.checkPermits();
        }
    }

    /// The skipped entries may contain logouts.
    @Override
    public void entriesSkipped() {
        tokens.revokeAll();
        watches.checkPermits();
    }

    @Override
    public void changed(AuthState now) {
        watches.checkPermits();
    }

    public Admission admission() {
        return admission;
    }

    public AuthGate auth() {
        return auth;
    }

    public ProofKeys proofKeys() {
        return proofKeys;
    }

    public KeyGate keys() {
        return keys;
    }

    public LeaseGate leases() {
        return leases;
    }

    public SharedRenewals renewals() {
        return renewals;
    }

    public MemberGate members() {
        return members;
    }

    public LimitGate clientLimits() {
        return clientLimits;
    }

    public FollowGate follow() {
        return follow;
    }

    public WatchGate watches() {
        return watches;
    }

    public MaintenanceGate maintenance() {
        return maintenance;
    }

    public InspectionGate inspection() {
        return inspection;
    }

    public SpaceGate space() {
        return space;
    }

    public WorkloadGate workload() {
        return workload;
    }

    public Forwarder forwarder() {
        return forwarder;
    }

    public RequestLimits limits() {
        return limits;
    }

    public RequestMemory memory() {
        return memory;
    }

    public Budgets budgets() {
        return budgets;
    }

    public ReadPool pool() {
        return pool;
    }

    /// The known leader, 0 for none.
    public long leader() {
        return requests.leader();
    }

    /// See [Requests#expectsLeader].
    public boolean expectsLeader() {
        return requests.expectsLeader();
    }

    public ServingRole servingRole() {
        return requests.servingRole();
    }

    public boolean isLearner() {
        return requests.isLearner();
    }

    /// Why this member does not serve requests; null if it does.
    public @Nullable Failure notServingReason() {
        return requests.notServingReason();
    }

    /// The known client URLs of the members.
    public List<String> clientUrls() {
        return requests.clientUrls();
    }

    /// Must be called every 100 ms, by one thread at a time.
    public void tick() {
        renewals.tick();
        forwarder.tick();
        views.tick();
        memory.queue().tick();
        keys.tick();
        limiter.tick();
        accounts.tick();
        if (turns != null) {
            turns.tick();
        }
        if (++ticks % EXPIRY_TICKS == 0) {
            tokens.expire(System.nanoTime());
            passwords.expire(System.nanoTime());
        }
    }

    /// Lends clients the heap that the store does not use. Must be called at regular intervals.
    public void resizeClientMemory() {
        try (StoreView store = requests.store()) {
            long indexBytes = store.usage().indexBytes();
            budgets.spareStore().recordLiveIndex(indexBytes);
            long spareBytes = budgets.spareStore().heldBytes();
            budgets.clients().resize(budgets.plan().clientBytes(indexBytes + spareBytes + store.rowBytes()));
        }
    }

    @Override
    public void close() {
        forwardingClient.close();
    }
}
