package dev.raftd.server.start.startup;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.lifecycle.incarnation.OwnAddress;
import dev.raftd.server.replica.guard.AddressKeeper;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.store.log.AddressFiles;
import dev.raftd.text.PrintedCommand;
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

    String setAsideCommand() {
        return PrintedCommand.join("raftd", "recover", "set-aside", dir.toString());
    }

    String tokenOption() {
        return cluster.launch().byName() ? "--initial-cluster-token" : "--cluster-token";
    }

    /// Where the settings place the member.
    public AddressKeeper.Place place(Disk directory, long startId) {
        boolean isSpecific = !listenUrl.matches("https?://((0\\.0\\.0\\.0|\\[::]):\\d+|.*:0)");
        return new AddressKeeper.Place(new OwnAddress(cluster.ownUrl(), isSpecific ? listenUrl : null), cluster.launch().key(),
                cluster.otherListedUrls(), new AddressFiles(directory), startId);
    }
}
