package dev.raftd.server.insight.inspect;

import dev.raftd.api.Capacity;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence;
import dev.raftd.api.Evidence.LastHeard;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence.Loop;
import dev.raftd.api.Placement;
import dev.raftd.api.StatusResponse.DiskStatus;
import dev.raftd.api.StatusResponse.WatchStatus;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.log.SegmentedLog;
import dev.raftd.server.store.members.MemberView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A member's state at one moment, read without the raft loop. The source of status, `why`, live view and metrics.
///
/// @param notServingReason why this member does not serve requests, null if it does
/// @param agreedIndex      the last index at which the stores of all members were found to be equal
public record Observation(MemberView view, @Nullable ErrorCode notServingReason, long agreedIndex, ClientsView clients, Loop loop,
        Evidence.Cpu cpu, DiskView disk, PeersView peers) {

    public Capacity capacity() {
        StoreState store = view.store();
        long freeBytes = disk.status.freeBytes();
        return Capacity.of(new Capacity.LimitUse(store.countedBytes(), store.quotaBytes()),
                new Capacity.LimitUse(store.countedIndexBytes(), store.indexBytesMax(disk.space.ownIndexBytesMax)),
                new Capacity.LimitUse(disk.space.fileBytes, freeBytes < 0 ? 0 : disk.space.fileBytes + freeBytes));
    }

    /// Pending requests and watches of this member's clients.
    public record ClientsView(int writesWaiting, int readsWaiting, WatchStatus watches) {}

    /// The disk and the log writer.
    ///
    /// @param queued      storage operations queued for the log writer
    /// @param writeMillis duration of the current write, 0 for none
    public record DiskView(DiskStatus status, SegmentedLog.Stats log, int queued, long writeMillis, SpaceView space) {}

    /// The space that the store takes on this member.
    ///
    /// @param fileBytes        size of the log, the snapshots, the index file and the reserve
    /// @param ownIndexBytesMax this member's own index limit, 0 for none
    /// @param cachedValueBytes size of the values from disk that are cached in the heap
    public record SpaceView(long fileBytes, long ownIndexBytesMax, long cachedValueBytes) {}

    /// The other members.
    ///
    /// @param announcedLevel the highest format level that this member announces to them
    /// @param placements     includes this member's own
    public record PeersView(List<LastHeard> heard, List<Link> links, int announcedLevel, List<Placement> placements) {}
}
