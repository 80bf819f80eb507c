package dev.raftd.server.lifecycle.archive;

import java.time.Duration;

/// The validated options of the continuous backup.
///
/// @param retention how far back a restore must be possible
public record ArchiveSettings(ArchiveTarget target, Duration retention) {}
