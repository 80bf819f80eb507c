package dev.raftd.api;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/// The result of accepting an archive that lacks a part of the cluster's past.
///
/// @param missing a sentence for each part; empty if there was nothing to accept
@NullMarked
public record AcceptedArchive(List<String> missing) {}
