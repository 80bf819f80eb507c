/// HTTP client for a cluster, with failover. Reports whether a failed request may have been applied.
///
///     service ──> Cluster ── one endpoint after the other ──> MemberConnections ── HTTP/JSON ──> raftd
///                    │                                            │
///                    └── answer | RequestException <── Attempt ───┘   (answered, refused, not sent, lost)
///
/// 1. A write is sent to a second endpoint only in three cases: the first one certainly did not receive it, the first one reported that it
///    did not apply it, or both requests carry the same request id. So a write is applied at most once, or its outcome is reported as
///    unknown.
/// 2. Every request has a timeout, and every answer has a size limit.
/// 3. An answer that does not match the API's JSON format is reported as lost, with a reason.
/// 4. Credentials go only to an endpoint that the user has named, or that has proven to be a member; see [Authorization].
///
/// [Failover] repeats a slow request early only if [HangDetector] finds that its member hangs.
///
/// The clients in [dev.raftd.ctl.client.service] build the requests.
///
/// This package never prints, chooses exit statuses, follows redirects or uses a proxy.
///
/// [GrpcCalls] serves only `bench --grpc`, and writes its frames with Netty. grpc-java needs about twice the CPU time for a call, and
/// OkHttp several times as much. That is more than a member needs for a read, so the benchmark would measure its own client.
///
/// Threads: [MemberConnections] and [Cluster] are thread-safe; a request blocks its thread.
@NullMarked
package dev.raftd.ctl.client;

import org.jspecify.annotations.NullMarked;
