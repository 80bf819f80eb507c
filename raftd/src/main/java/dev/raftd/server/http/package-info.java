/// The client port: serves the API of [dev.raftd.api.Paths] as HTTP/1.1 with JSON, and gRPC over HTTP/2, on event loops that never block.
///
///     socket ─> ProtocolSelector ─> GrpcConnection ─> GrpcStream (one per call) ─> GrpcRouter ─> GrpcMethod
///                     v
///               RequestDecoder(HeadScanner) ─> ClientConnection ─> HeadCheck ─> Router ─> …Endpoint ─> Requests
///                                                  ^                                 │  Reply, on any thread
///                                                  └── Exchange, on the event loop <─┘
///
/// 1. An invalid request is rejected as early as possible with a Problem, and never reaches Raft. If it is rejected before its body has
///    been read, the connection is closed, because the following data cannot be parsed reliably.
/// 2. Each request receives exactly one response, in the order of arrival. A connection serves one request at a time, and stops reading
///    while it has buffered input.
/// 3. Every wait has a timeout (head, body, reading a response, idle), and every size has a limit (line, headers, body, key, value, page,
///    connections, queues, unread large responses).
/// 4. A Problem states whether a write may have been applied. It contains the request's id, which is also in the header `Request-Id`,
///    but never a stack trace or a file path.
/// 5. Requests are forwarded to the leader at most once. The leader receives them at its peer port.
/// 6. The member's state is read once every 100 ms for all live views together, and not at all if no view is open.
///
/// This package makes no decisions about Raft or the store, never blocks an event loop, and rejects requests from web pages of other
/// origins, except that pages served by members may read the data for the live view ([AllowedOrigins]).
///
/// Threads: [ClientConnection] and [Exchange] are confined to their event loop, and endpoints run on it. Replies may arrive on any thread
/// and are passed to the event loop. Virtual threads read snapshot files. [ClientServer] is thread-safe.
///
/// ## Decisions
///
/// - *The page connects to every member.* If one member collected the state of the others, it could not show unreachable members. So the
///   browser opens a stream to each member. Pages served by members may therefore read the inspection endpoints of other members, but
///   cannot change anything.
/// - *All viewers share one sample of the state.* It is taken ten times a second, so sixteen viewers cost the raft loop no more than one.
///   Slow viewers lose the oldest frames.
@NullMarked
package dev.raftd.server.http;

import org.jspecify.annotations.NullMarked;
