/// gRPC over HTTP/2, and the gateway that serves the same methods as JSON over HTTP/1.1.
///
///     GrpcServer ─> GrpcConnection ─> GrpcStream (one per call) ─┬─> GrpcRouter ─> Gate.admit ─> GrpcMethod ─> GrpcHandler
///     Route ─> JsonGateway ─> JsonCall ──────────────────────────┘        └── AtLeader ─> LeaderCall ─> Forwarder
///
/// 1. A handler sees only a [GrpcCall], and so serves both protocols.
/// 2. A call that sends requests faster than they are served is slowed down by HTTP/2's flow control, not ended.
/// 3. A [LargeMessage] is measured first, and then encoded as the client takes it, up to gRPC's limit of 2 GiB.
/// 4. A member that shuts down warns its clients with a [GoAway], and serves the calls that are under way. It refuses later ones, so that
///    clients retry them elsewhere.
///
/// Threads: connections, streams and handlers are confined to their event loop. The methods of [GrpcCall] are thread-safe.
@NullMarked
package dev.raftd.server.protocol.grpc;

import org.jspecify.annotations.NullMarked;
