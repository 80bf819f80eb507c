/// What all ports share below HTTP: event loops, listeners, the choice of protocol, connection limits, the check against web pages, and the
/// memory of responses that clients have not read.
///
///     Listeners ─> ProtocolSelector ─> a protocol's connection ─> UnreadResponses (per connection) ─> LargeResponses (all of them)
///                                             ^                            └── ReadProgress: is the client still reading?
///                                             └── StreamedResponse, on the ReadPool: one chunk at a time
///
/// 1. A listener has a [ListenerRole], and serves only the routes of that role.
/// 2. An event loop never waits, and never encodes a large response. A [StreamedResponse] holds one chunk, whatever its total size.
/// 3. [ReadProgress] alone decides whether a client has stopped reading. Such a client loses its connection when others need its memory.
/// 4. A request that finds no memory waits in its connection's [RequestIntake], and mostly in its client.
///
/// Threads: handlers are confined to their event loop. Streamed responses run on virtual threads, of which the [ReadPool] lets only a few
/// work at a time. The limits are thread-safe.
@NullMarked
package dev.raftd.server.network.net;

import org.jspecify.annotations.NullMarked;
