package dev.raftd.server.start.startup;

import dev.raftd.api.MembersResponse;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.exit.UnavailableException;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.archive.ArchiveFinding;
import dev.raftd.server.lifecycle.incarnation.Occupant;
import dev.raftd.server.lifecycle.recover.EtcdDataDir;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.lifecycle.repair.RepairAnswer;
import dev.raftd.server.network.transport.CallingMember;
import dev.raftd.server.network.transport.FanOut.PeerAnswer;
import dev.raftd.server.replica.host.Bootstrap;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.legacy.OldDirectories;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.Identity;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The machine on which a member starts: the real one, or a simulated one. It decides nothing. Its methods block.
public interface StartHost {
    /// What etcd has left, and the leftovers that [OldDirectories] describes.
    ///
    /// @param misplaced         where the default data directory has ended up, if it is missing
    /// @param hasUnfinishedSwap whether the result of `--force-new-cluster` is beside the directory
    record Surroundings(@Nullable Path misplaced, boolean hasUnfinishedSwap, EtcdDataDir.@Nullable Finding etcd) {}

    /// For how long the peer port of a waiting member has been open without a running member connecting, and whether one ever did.
    record Quiet(long millis, boolean hasSeenStream) {}

    /// One attempt to run the member. The methods are called in this order, until one fails.
    interface Attempt {
        CrashRecovery.Recovered open(Identity identity) throws UsageException;

        /// Counts the start, and creates the replica.
        StoreState load(Bootstrap bootstrap);

        StoreState replay() throws UsageException, UnavailableException;

        void serve();

        /// Undoes the earlier steps, and reports the cause to the other members. After [#replay], it may end the process instead.
        void abort(Exception cause);
    }

    Surroundings surroundings();

    /// For reading; null if the data directory does not exist.
    @Nullable
    Disk existingDirectory();

    /// The names of the data directory's subdirectories, the most recently changed one first.
    List<String> subdirectories();

    /// Creates the data directory, and the certificates of `--auto-tls`, if they are missing.
    Disk directory() throws UsageException;

    /// Also creates the directory for recordings, so that a wrong path fails before the data changes.
    void requireUsablePorts() throws UsageException, UnavailableException;

    List<PeerAnswer<String, MembersResponse>> members(StartPlan.AskMembers question) throws InterruptedException;

    /// The answers by peer URL, about the member with this id.
    Map<String, PeerState> states(List<String> urls, long id) throws InterruptedException;

    Occupant occupant(String peerUrl);

    /// The first running member that connects to the peer port in this time; null for none.
    @Nullable
    CallingMember listen(long millis) throws UsageException, UnavailableException;

    ArchiveFinding archive() throws InterruptedException;

    /// Like [#archive], but waits some seconds for the answer, and needs no data directory.
    default ArchiveFinding archiveOnce() throws InterruptedException {
        return archive();
    }

    Quiet quiet();

    RepairAnswer askLeader(StartPlan.Replace question);

    void forceNewCluster(boolean hasBegun) throws UsageException, RecoveryException;

    /// Serves its progress on the ports.
    void importSource(StartPlan.Import plan, @Nullable RepairStart repair) throws UnavailableException, RecoveryException;

    /// Serves the reason for a wait on the ports, until [#closePorts].
    void publish(StartPlan.Wait wait, RepairStart repair) throws UsageException, UnavailableException;

    void publish(StartPlan.WaitToFound wait) throws UsageException, UnavailableException;

    void closePorts();

    void pause() throws InterruptedException;

    /// Tells the other members about a failure that precedes an [Attempt].
    void report(ClusterConfig cluster, Exception cause);
}
