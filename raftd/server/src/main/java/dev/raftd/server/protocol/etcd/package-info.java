/// Serves etcd's v3 API, so that etcd's clients work unchanged.
///
///     GrpcMethod ─> KvService, LeaseService, WatchService, …  ─> Requests (the replica)
///                          │ Messages: protobuf ↔ the store's types
///                          └ EtcdErrors: rejections and failures ─> etcd's codes and messages
///
/// `new EtcdServices(…).services()` returns the gRPC methods by path. The client port serves them as gRPC and, through
/// [dev.raftd.server.protocol.grpc.JsonGateway], as JSON.
///
/// 1. Error codes and messages match etcd's, because clients compare them.
/// 2. Requests are validated before they are proposed.
/// 3. A write with an unknown outcome ends with `Unavailable`; etcd's clients do not retry such a write automatically.
///
/// The services keep no state beyond a call and read no clock.
///
/// Threads: methods are called on the event loop of their connection and must not block it. Replies may arrive on any thread.
@NullMarked
package dev.raftd.server.protocol.etcd;

import org.jspecify.annotations.NullMarked;
