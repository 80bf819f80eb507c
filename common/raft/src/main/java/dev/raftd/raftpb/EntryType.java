package dev.raftd.raftpb;

/// The meaning of an [Entry]'s data. The ordinal is the number on the wire.
public enum EntryType {
    /// Application data. The data is empty in a leader's first entry of a term, and in an entry that replaces a rejected configuration
    /// change.
    NORMAL("EntryNormal"),
    /// Data is an encoded [ConfChange].
    CONF_CHANGE("EntryConfChange"),
    /// Data is an encoded [ConfChangeV2]; empty data means "leave the joint configuration".
    CONF_CHANGE_V2("EntryConfChangeV2");

    private final String text;

    EntryType(String text) {
        this.text = text;
    }

    /// etcd's name, such as `EntryNormal`.
    @Override
    public String toString() {
        return text;
    }
}
