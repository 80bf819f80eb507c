package dev.raftd.server.network.transport;

/// The routes of etcd's peer port that tools read. [PeerRoutes] has their paths.
public enum EtcdPeerRoute {
    MEMBERS,
    VERSION,
    PROBING
}
