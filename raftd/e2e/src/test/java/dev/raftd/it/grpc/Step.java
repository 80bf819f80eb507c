package dev.raftd.it.grpc;

import com.google.protobuf.Message;
import dev.raftd.server.protocol.etcd.EtcdApi;

/// One step of a sequence. Revisions in its request are relative, see [ComparableForm#CURRENT].
public sealed interface Step {
    String NO_USER = "";

    Message request();

    /// A request and its response.
    ///
    /// @param user the request carries the token of this user's last login, if there was one
    record Call(Method method, Message request, String user) implements Step {
        Call(Method method, Message request) {
            this(method, request, NO_USER);
        }
    }

    /// A request on one of the sequence's streams of watches.
    record Watch(int stream, EtcdApi.WatchRequest request) implements Step {}
}
