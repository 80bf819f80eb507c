package dev.raftd.server.lifecycle.incarnation;

/// Who answers at a peer URL.
///
/// @param startId that of its [Incarnation]
public record Occupant(Presence presence, String clusterId, long id, long startId, Standing standing) {
    public enum Presence {
        MEMBER,
        /// The port is closed, or belongs to another program.
        NO_MEMBER,
        /// The address is unreachable, or its process is paused or does not identify itself.
        SILENT
    }

    /// How a member's own address relates to the peer URL in its store.
    public enum Standing {
        AT_STORED_URL,
        /// Its settings give another URL, and it has not yet ruled out a proxy or an outdated copy.
        UNCHECKED,
        MOVED,
        /// An operator has confirmed the move, so the leader stores the new URL.
        CONFIRMED,
        /// It has lost its directory, which may be the very one that starts elsewhere.
        WITHDRAWN
    }

    public static Occupant none(Presence presence) {
        return new Occupant(presence, "", 0, 0, Standing.UNCHECKED);
    }

    /// Whether the answer neither shows a running member nor rules one out.
    boolean isSilent() {
        return presence == Presence.SILENT || standing == Standing.WITHDRAWN;
    }

    public boolean is(String cluster, long member) {
        return presence == Presence.MEMBER && !isSilent() && clusterId.equals(cluster) && id == member;
    }
}
