package dev.raftd.raft;

/// A founding member of a group, passed to [RawNode#bootstrap].
///
/// @param context opaque application data for the member's configuration change, such as its address
public record Peer(long id, byte[] context) {
    public Peer(long id) {
        this(id, new byte[0]);
    }
}
