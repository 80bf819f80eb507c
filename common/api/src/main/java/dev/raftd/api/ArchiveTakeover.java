package dev.raftd.api;

import org.jspecify.annotations.NullMarked;

/// The result of taking an archive over from another cluster.
///
/// @param taken false if the cluster did not stay out of the archive, so that nothing has changed
@NullMarked
public record ArchiveTakeover(String location, boolean taken) {}
