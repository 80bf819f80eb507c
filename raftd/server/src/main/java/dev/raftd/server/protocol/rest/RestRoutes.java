package dev.raftd.server.protocol.rest;

import dev.raftd.api.Paths;
import dev.raftd.api.TxnResponse.Responder;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.net.ListenerRole;
import dev.raftd.server.protocol.http.Route;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.function.Supplier;

/// The routes of this package, and what a caller needs for each.
public final class RestRoutes {
    private static final String KEY = Paths.KV + "/{key}";
    private static final String LEASE = Paths.LEASES + "/{id}";
    private static final String MEMBER = Paths.MEMBERS + "/{id}";

    private RestRoutes() {}

    public static List<Route> of(Gate gate, HttpConfig.HttpLimits limits, Supplier<Responder> responder) {
        KvEndpoint kv = new KvEndpoint(gate, limits);
        TxnEndpoint transactions = new TxnEndpoint(gate, responder);
        HistoryEndpoint history = new HistoryEndpoint(gate, limits.sizes().rangeBytesMax());
        WatchEndpoint watches = new WatchEndpoint(gate, limits.times().progressMillis());
        LeaseEndpoint leases = new LeaseEndpoint(gate);
        MembersEndpoint members = new MembersEndpoint(gate);
        LimitsEndpoint clientLimits = new LimitsEndpoint(gate);
        FollowEndpoint follow = new FollowEndpoint(gate);
        return List.of(
                Route.get(KEY, "kv_get", Access.KEYS, kv::get),
                Route.put(KEY, "kv_put", Access.KEYS, kv::put),
                Route.put(Paths.PROPOSE + "/{key}", "propose", Access.KEYS, kv::propose),
                Route.delete(KEY, "kv_delete", Access.KEYS, kv::delete),
                Route.get(Paths.KV, "kv_range", Access.KEYS, kv::range),
                Route.delete(Paths.KV, "kv_delete_prefix", Access.KEYS, transactions::deletePrefix),
                Route.post(Paths.TXN, "txn", Access.KEYS, true, transactions::transaction),
                Route.get(Paths.HISTORY, "history", Access.KEYS, history::list),
                Route.get(Paths.WATCH, "watch", Access.KEYS, watches::watch),
                Route.post(Paths.COMPACT, "compact", Access.ROOT, true, transactions::compact),
                Route.post(Paths.SESSIONS, "session_open", Access.IDENTITY, false, kv::openSession),
                Route.get(Paths.LEASES, "leases", Access.KEYS, leases::list),
                Route.post(Paths.LEASES, "lease_grant", Access.IDENTITY, true, leases::grant),
                Route.post(Paths.LEASE_BATCH, "lease_grant_batch", Access.IDENTITY, true, leases::grantBatch),
                Route.delete(LEASE, "lease_revoke", Access.KEYS, leases::revoke),
                forwarded(Route.get(LEASE, "lease", Access.KEYS, leases::show)),
                // only a follower of release 0.6.0 forwards it
                forwarded(Route.post(LEASE + "/" + Paths.KEEP_ALIVE, "lease_keep_alive", Access.KEYS, false, leases::keepAlive)),
                Route.get(Paths.LIMITS, "limits", Access.ROOT, clientLimits::list),
                // only a follower of release 0.6.0 forwards it
                forwarded(new Route(HttpMethod.PUT, Paths.LIMITS, "limit_set", Access.ROOT, Route.BodyKind.JSON, clientLimits::set)),
                Route.delete(Paths.LIMITS, "limit_remove", Access.ROOT, clientLimits::remove),
                Route.post(Paths.FOLLOW_VERIFY, "follow_verify", Access.ROOT, false, follow::verify),
                forwarded(Route.post(Paths.FOLLOW_FORWARD, "follow_forward", Access.ROOT, false, follow::forward)),
                forwarded(Route.post(Paths.FOLLOW_SWITCH, "follow_switch", Access.ROOT, false, follow::requestSwitch)),
                forwarded(Route.post(Paths.FOLLOW_FINISH, "follow_finish", Access.ROOT, false, follow::finish)),
                forwarded(Route.post(Paths.FOLLOW_PROMOTE, "follow_promote", Access.ROOT, false, follow::promote)),
                Route.get(Paths.MEMBERS, "members", Access.CREDENTIAL, members::list),
                forwarded(Route.post(Paths.MEMBERS, "member_add", Access.ROOT, true, members::add)),
                forwarded(Route.delete(MEMBER, "member_remove", Access.ROOT, members::remove)),
                forwarded(Route.post(MEMBER + "/" + Paths.PROMOTE, "member_promote", Access.ROOT, false, members::promote)),
                forwarded(Route.post(MEMBER + "/" + Paths.REPLACE, "member_replace", Access.ROOT, true, members::replace)),
                forwarded(Route.post(Paths.TRANSFER, "transfer", Access.ROOT, true, members::transfer)));
    }

    private static Route forwarded(Route route) {
        return route.alsoFor(ListenerRole.PEERS);
    }
}
