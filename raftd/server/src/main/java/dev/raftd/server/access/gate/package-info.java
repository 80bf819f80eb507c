/// The only way from a client to the replica and the watches: it knows the caller of every request, asks the policy, and checks the limits.
///
///     gate.admission().admit(caller, route.access(), name, reply); // before a route or method runs: verifies the token or password
///     gate.keys().write(admitted, write, null, reply);             // names its keys or its administrative action
///
///     rest | admin | etcd ─> Gate ─> KeyGate, LeaseGate, MemberGate, WatchGate, MaintenanceGate, InspectionGate, AuthGate
///                              │        └─> Guard ─> Policy, Auditor
///                              ├─> Admission ─> Tokens, Passwords
///                              ├─> SharedRenewals ─> LeaseGate on the leader; else the stream to the leader, with the callers
///                              └─> Forwarder ─> the leader's peer port, with the caller
///
/// 1. Every route and gRPC method declares an [Access], which is checked before its handler runs.
/// 2. Every call names an [Action]. A read is checked against the view that it reads, a write again when it is applied, and a watch
///    again after each change of users or roles. A refused call has no effect.
/// 3. The limits on the size of a request, its operations and a lease's time to live are checked here, and so are equal in all protocols.
/// 4. A [KeyView] reads only the range that its call named, and a [WatchGate.Permit] watches only that range.
/// 5. Each request on keys, leases and watches is booked to its client once, by [Meter], when it ends.
/// 6. A request is forwarded at most once, and only if its route is also served on the peer port.
///
/// Threads: everything is thread-safe and never blocks. Replies arrive on any thread. Work that takes long runs on the read pool.
@NullMarked
package dev.raftd.server.access.gate;

import org.jspecify.annotations.NullMarked;
