/// A gRPC client for the cluster that a copy follows.
///
///     SourceMember member = new SourceDialer(access, tls, dataDir).connect("https://10.0.0.1:2379", 0);
///
///     SourceMember <── EtcdSource: messages, login, cluster id ── SourceChannel: frames on HTTP/2 ── SourceErrors: the next step
///
/// 1. Only [EtcdChanges] changes the source. It sends no request twice, and none on a connection whose cluster id is unproved.
/// 2. The password and the certificates are read again for each connection, and appear in no message.
///
/// Threads: all calls block. A connection is confined to one thread, except for the calls that a copy forwards.
///
/// ## Decisions
///
/// - *OkHttp instead of grpc-java.* grpc-java holds a message in memory until it is complete, and etcd sends up to 2 GiB of events in one.
///   A backlog of 300 MiB exhausts it on a heap of 256 MiB. etcd's fragments avoid that, but etcd needs seconds for each fragment of
///   small events. With OkHttp, [WatchCall] reads a message in pieces, and a blocking read is the back-pressure on the source.
/// - *No pings.* etcd closes a connection that pings often. The copy notices a dead watch when the source's revision passes it.
@NullMarked
package dev.raftd.server.protocol.source;

import org.jspecify.annotations.NullMarked;
