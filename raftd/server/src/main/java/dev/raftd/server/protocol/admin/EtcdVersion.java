package dev.raftd.server.protocol.admin;

/// The version of etcd whose API is served. Clients use it to decide which requests they may send; raftd's own version is in `/v1/status`.
public final class EtcdVersion {
    public static final String SERVER = "3.6.14";
    public static final String CLUSTER = "3.6.0";
    /// The previous minor version.
    public static final String PREVIOUS = "3.5";

    private EtcdVersion() {}
}
