/// The HTTP API's paths, request and response records, and error codes, shared by raftd and raftctl.
///
///     raftctl ── JSON over HTTP, /v1/... ──> raftd
///        <── 2xx: a record, such as StatusResponse | 4xx, 5xx: Problem (application/problem+json) ──
///
/// 1. Record components have the names of the JSON fields. Indexes, terms, revisions and ids are JSON integers. A field named `time`
///    is ISO-8601 with offset Z; other times are integers with their unit in the name, such as `startMicros`.
/// 2. Bytes (keys, values) are a JSON string if they are valid UTF-8, else `{"base64": "..."}`: see [Bytes].
/// 3. Every failed request has a stable [ErrorCode], and a failed write also has an [Outcome].
///
/// This package does no IO; [NoDelaySocketFactory] only creates unconnected sockets.
///
/// Threads: everything here is immutable or thread-safe.
@NullMarked
package dev.raftd.api;

import org.jspecify.annotations.NullMarked;
