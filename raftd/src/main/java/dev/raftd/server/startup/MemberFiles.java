package dev.raftd.server.startup;

import dev.raftd.server.incarnation.Incarnation;
import dev.raftd.server.incarnation.IncarnationHistory;
import dev.raftd.server.incarnation.KnownPeers;
import dev.raftd.server.process.LostDataException;
import dev.raftd.server.process.ProcessExit;
import dev.raftd.server.process.ResourceStack;
import dev.raftd.server.replica.SnapshotPreload;
import dev.raftd.server.settings.MemberConfig;
import dev.raftd.server.storage.DataDir;
import dev.raftd.server.storage.LogConfig;
import dev.raftd.server.storage.RealDisk;
import dev.raftd.server.storage.Recovery;
import dev.raftd.server.storage.SmallFile;
import dev.raftd.server.storage.StartRecord;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;

/// The contents of an open data directory.
///
/// @param preload close it once the replica has its store
public record MemberFiles(Recovery.Recovered recovered, SnapshotPreload preload, SmallFile peerFile, KnownPeers knownPeers) {
    /// Recovers the log, and counts this start.
    ///
    /// @param opened receives what a failed start must close
    public static MemberFiles open(MemberConfig config, DataDir dir, LogConfig log, ProcessExit exit, @Nullable SelfRepairStart repair,
            ResourceStack opened) throws LostDataException {
        SnapshotPreload preload = opened
                .add(new SnapshotPreload(RealDisk.openReadOnly(config.storage().dataDir()), dir.identity().clusterId()));
        Recovery.Recovered recovered = Recovery.open(dir, log, preload::isVerified);
        opened.add(recovered.log());
        LostDataException.throwIfRolledBack(config.id(), recovered.verdicts());
        if (repair != null) {
            repair.opened(recovered.log().lastIndex());
        } else {
            exit.storeRollbackIn(recovered.verdicts());
        }
        SecureRandom random = new SecureRandom();
        StartRecord start = dir.start(random.nextLong(), random.nextLong());
        IncarnationHistory history = new IncarnationHistory(new Incarnation(start.directoryId(), start.startCount(), start.startId()),
                start.previous());
        SmallFile peerFile = opened.add(dir.peers(KnownPeers.BYTES_MAX));
        return new MemberFiles(recovered, preload, peerFile, new KnownPeers(history, peerFile.content(), peerFile::replace));
    }

    /// Call it once the member runs. The log writer closes the log, and a late handshake may write to the file of peers.
    public void releaseFrom(ResourceStack opened) {
        opened.release(recovered.log());
        opened.release(peerFile);
    }
}
