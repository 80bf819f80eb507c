package dev.raftd.server.start.startup;

import dev.raftd.server.lifecycle.incarnation.Incarnation;
import dev.raftd.server.lifecycle.incarnation.IncarnationHistory;
import dev.raftd.server.lifecycle.incarnation.KnownPeers;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.SmallFile;
import dev.raftd.server.store.log.StartRecord;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// The contents of an open data directory.
public record MemberFiles(CrashRecovery.Recovered recovered, SmallFile peerFile, KnownPeers knownPeers) {
    /// Counts this start durably, and reads what the member knows about the others.
    ///
    /// @param isLost whether the directory is lost; its open files then stay as they are
    public static MemberFiles start(DataDir dir, CrashRecovery.Recovered recovered, LongSupplier random, BooleanSupplier isLost) {
        StartRecord start = dir.start(random.getAsLong(), random.getAsLong());
        IncarnationHistory history = new IncarnationHistory(new Incarnation(start.directoryId(), start.startCount(), start.startId()),
                start.previous());
        SmallFile peerFile = dir.peers(KnownPeers.BYTES_MAX);
        return new MemberFiles(recovered, peerFile, new KnownPeers(history, peerFile.content(), known -> {
            if (!isLost.getAsBoolean()) {
                peerFile.replace(known);
            }
        }));
    }
}
