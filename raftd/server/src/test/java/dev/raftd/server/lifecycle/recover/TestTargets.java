package dev.raftd.server.lifecycle.recover;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.lifecycle.recover.TargetDirectory.RevisionBump;
import dev.raftd.server.store.log.Identity;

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
