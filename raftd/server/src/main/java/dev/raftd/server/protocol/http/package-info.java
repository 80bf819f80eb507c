/// HTTP/1.1 on the client port: connections, routing and responses. The packages above this one supply the routes.
///
///     socket ─> ProtocolSelector ─> HTTP/2, see ClientServer.Http2
///                     v
///               RequestDecoder ─> ClientConnection ─> HeadCheck ─> Router ─> Gate.admit ─> Route.Handler
///                                        ^                                                     │  Reply, on any thread
///                                        └───────────── Exchange, on the event loop <──────────┘
///
/// 1. An invalid request is rejected as early as possible with a Problem, and never reaches Raft. If it is rejected before its body has
///    been read, the connection is closed, because the following data cannot be parsed reliably.
/// 2. Each request receives exactly one response, in the order of arrival. A connection serves one request at a time, and stops reading
///    while it has buffered input.
/// 3. Every wait has a timeout (head, body, reading a response, idle), and every part of a request has a limit. A large response is
///    streamed in chunks, so it needs none.
/// 4. A Problem states whether a write may have been applied. It contains the request's id, which is also in the header `Request-Id`,
///    but never a stack trace or a file path.
/// 5. Requests from web pages of other origins are rejected, unless [AllowedOrigins] lists them.
///
/// Threads: [ClientConnection] and [Exchange] are confined to their event loop, and handlers run on it. Replies may arrive on any thread
/// and are passed to the event loop. [ClientServer] is thread-safe.
@NullMarked
package dev.raftd.server.protocol.http;

import org.jspecify.annotations.NullMarked;
