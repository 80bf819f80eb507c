package dev.raftd.server.lifecycle.archive;

import dev.raftd.raftpb.Entry;

/// A committed entry of the Raft log.
public record ArchivedEntry(Entry entry, CommitTime time) {}
