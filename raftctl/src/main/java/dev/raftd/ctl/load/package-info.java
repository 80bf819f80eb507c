/// Generates the load of `raftctl bench`, and reports throughput and latencies.
///
///     LoadGenerator ──> LoadClient ── HTTP or gRPC ──> raftd
///           └──> LoadReport
///
/// Threads: a simulated client has no thread; the thread that receives a response sends the next request. gRPC uses an event loop.
@NullMarked
package dev.raftd.ctl.load;

import org.jspecify.annotations.NullMarked;
