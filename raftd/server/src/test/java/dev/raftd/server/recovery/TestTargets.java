package dev.raftd.server.recovery;

import dev.raftd.server.recovery.TargetDirectory.RevisionBump;
import dev.raftd.server.storage.Disk;
import dev.raftd.server.storage.Identity;

public final class TestTargets {
    private TestTargets() {}

    /// A subdirectory for a cluster with one member.
    public static TargetDirectory alone(Disk parent, String name, Identity identity, String peerUrl, long revisions, String time) {
        return new TargetDirectory(parent.path(name), () -> {
            Disk directory = parent.directory(name);
            parent.sync();
            return directory;
        }, Founders.alone(identity, peerUrl), new RevisionBump(revisions, revisions > 0), time);
    }
}
