package dev.raftd.raft;

import dev.raftd.tracker.ProgressMap;
import dev.raftd.tracker.TrackerConfig;

/// The full status of a node; a copy that shares no state with it.
///
/// @param config   the active configuration, which is the one most recently applied
/// @param progress a leader's view of each member, including itself; empty on other nodes
public record Status(BasicStatus basic, LogState log, TrackerConfig config, ProgressMap progress) {}
