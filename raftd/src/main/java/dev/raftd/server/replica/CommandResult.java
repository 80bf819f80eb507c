package dev.raftd.server.replica;

import dev.raftd.server.kv.WriteResult;

/// An applied command and its position in the log.
///
/// @param index index of the command's entry; for a repeated command, the index of the earlier entry
public record CommandResult(long index, long term, WriteResult result) {}
