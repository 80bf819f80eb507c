package dev.raftd.server.network.transport;

import org.jspecify.annotations.Nullable;

/// The routes of etcd's peer port that tools read.
public enum EtcdPeerRoute {
    MEMBERS,
    VERSION,
    PROBING;

    static @Nullable EtcdPeerRoute of(String uri) {
        return switch (uri.split("\\?", 2)[0]) {
            case "/members" -> MEMBERS;
            case "/version" -> VERSION;
            case "/raft/probing" -> PROBING;
            default -> null;
        };
    }
}
