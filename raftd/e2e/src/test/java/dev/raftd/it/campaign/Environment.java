package dev.raftd.it.campaign;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The resources of the members of one cluster.
///
/// @param library     the preloaded library that injects faults; null if it cannot be compiled
/// @param tracing     whether strace can inject faults instead
/// @param logs        directory for the members' output
/// @param javaOptions additional JVM options for the members
record Environment(Workspace workspace, Network network, Volumes volumes, @Nullable Path library, boolean tracing, Path logs,
        String javaOptions) {
    /// Creates the volume of a member.
    interface Volumes {
        Volume make(Workspace workspace, String name) throws IOException;
    }
}
