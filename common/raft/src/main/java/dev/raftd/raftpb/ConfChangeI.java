package dev.raftd.raftpb;

/// A configuration change in either form, V1 or V2.
public sealed interface ConfChangeI permits ConfChange, ConfChangeV2 {
    /// The same change in the V2 form.
    ConfChangeV2 asV2();

    /// The type of the entry that carries this form.
    EntryType entryType();

    /// Opaque application data, empty if there is none.
    byte[] context();
}
