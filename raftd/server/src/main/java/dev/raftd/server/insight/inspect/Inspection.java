package dev.raftd.server.insight.inspect;

import dev.raftd.api.Bytes;
import dev.raftd.api.Evidence;
import dev.raftd.api.IncidentsResponse;
import dev.raftd.api.JourneyPart;
import dev.raftd.api.LiveFrame;
import dev.raftd.api.LogResponse;
import dev.raftd.api.OverwrittenResponse;
import dev.raftd.api.ReadyResponse.EntryReadys;
import dev.raftd.api.ReadyResponse.ReadyTrace;
import dev.raftd.api.StatusResponse;
import dev.raftd.recording.SavedRing;
import dev.raftd.server.base.reply.Reply;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Read access to a member's state. No method changes the member or blocks; each reply receives one result.
public interface Inspection {
    void status(Reply<StatusResponse> reply);

    /// Evidence for `raftctl why`. Answered even while the raft loop is stuck.
    ///
    /// @param index the requested entry, 0 for none
    void why(long index, Reply<Evidence> reply);

    /// The incidents that this member recorded since the given time.
    IncidentsResponse incidents(long sinceMillis);

    /// Entries of this member's log.
    ///
    /// @param from  the first index, 0 for the first available one
    /// @param to    the last index, 0 for the last available one
    /// @param limit maximum number of entries
    void log(long from, long to, int limit, Reply<LogResponse> reply);

    /// The entries that later leaders have removed from this member's log.
    void overwritten(Reply<OverwrittenResponse> reply);

    /// This member's part of an entry's journey.
    void journey(EntrySelector selector, Reply<JourneyPart> reply);

    /// The core's recent inputs and outputs, for replay.
    void recording(Reply<SavedRing> reply);

    /// The most recent Readys, oldest first.
    List<ReadyTrace> lastReadys(int count);

    /// The recent Readys that concern an entry.
    EntryReadys readysOf(long index);

    /// Passes each new Ready to the consumer until the returned handle is closed. The consumer runs on the raft loop and must not block.
    AutoCloseable followReadys(Consumer<ReadyTrace> consumer);

    /// Starts or stops counting messages for [#live].
    void watch(boolean enabled);

    /// This member's current state, with its messages since the previous frame.
    ///
    /// @param always whether to return a frame even if there were only heartbeats since the previous one
    void live(boolean always, Reply<Optional<LiveFrame>> reply);

    /// Selects an entry.
    sealed interface EntrySelector {
        record At(long index) implements EntrySelector {}

        /// The newest entry that wrote the key.
        record OfKey(Bytes key) implements EntrySelector {}

        /// The entry that created the revision.
        record OfRevision(long revision) implements EntrySelector {}

        /// The newest applied command.
        record LastCommand() implements EntrySelector {}
    }
}
