package dev.raftd.api;

import java.util.List;

/// The result of clearing the alarm about a rollback.
///
/// @param timelines those that hold the lost revisions; empty if the cluster had stored no alarm
public record ClearedAlarm(List<String> timelines) {}
