package dev.raftd.server.startup;

import dev.raftd.server.settings.ClusterConfig;
import java.nio.file.Path;
import java.util.List;

/// The settings on which a start depends.
///
/// @param listenUrl the first URL on which the member listens for peers
/// @param sources   the URLs in `--follow`
public record StartSettings(ClusterConfig cluster, Path dir, String listenUrl, List<String> sources, boolean forcesNewCluster) {
    long id() {
        return cluster.id();
    }

    /// Whether an empty data directory starts a new copy, instead of joining one.
    boolean foundsCopy() {
        return !sources.isEmpty() && cluster.join().isEmpty();
    }

    StartSettings with(ClusterConfig other) {
        return new StartSettings(other, dir, listenUrl, sources, forcesNewCluster);
    }
}
