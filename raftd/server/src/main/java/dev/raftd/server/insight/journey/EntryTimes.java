package dev.raftd.server.insight.journey;

import dev.raftd.api.JourneyPart.JourneyExchange;
import dev.raftd.api.JourneyPart.JourneyStage;
import dev.raftd.journey.Stage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The data recorded for one entry. Valid until the raft loop's next turn.
public final class EntryTimes {
    /// In the order of the lanes in [StageTimes].
    private static final Stage[] STAGES = {Stage.RECEIVED, Stage.PROPOSED, Stage.FORWARDED, Stage.PROPOSAL_RECEIVED, Stage.APPEND_RECEIVED,
            Stage.APPENDED, Stage.WRITE_BEGUN, Stage.SYNCED, Stage.ACK_SENT, Stage.COMMITTED, Stage.APPLIED, Stage.ANSWERED};

    private final StageTimes chunk;
    private final int slot;
    private final PeerColumns columns;

    EntryTimes(StageTimes chunk, int slot, PeerColumns columns) {
        this.chunk = chunk;
        this.slot = slot;
        this.columns = columns;
    }

    public long index() {
        return chunk.index[slot];
    }

    public long term() {
        return chunk.term[slot];
    }

    /// The type's name in the API.
    public String type() {
        return switch (chunk.kind[slot]) {
            case StageTimes.CONF_CHANGE -> "EntryConfChange";
            case StageTimes.CONF_CHANGE_V2 -> "EntryConfChangeV2";
            default -> "EntryNormal";
        };
    }

    /// Whether this is the empty entry at the start of a leader's term.
    public boolean isEmpty() {
        return chunk.kind[slot] == StageTimes.EMPTY;
    }

    /// When the entry was appended, 0 if it was not.
    public long appendedNanos() {
        return chunk.stages[StageTimes.APPENDED][slot];
    }

    /// The stages in chronological order.
    ///
    /// @param origin        subtracted from each time
    /// @param reportedNanos when this member's watches reported the entry, 0 if they have not
    public List<JourneyStage> stages(long origin, long reportedNanos) {
        List<JourneyStage> stages = new ArrayList<>();
        for (int lane = 0; lane < StageTimes.LANES; lane++) {
            long nanos = chunk.stages[lane][slot];
            if (nanos != 0) {
                stages.add(new JourneyStage(STAGES[lane].toString(), peer(STAGES[lane]), nanos - origin));
            }
        }
        for (int c = 0; c < PeerColumns.MAX; c++) {
            add(stages, Stage.SENT, columns.id(c), chunk.sentAt(c, slot), origin);
            add(stages, Stage.ACK_RECEIVED, columns.id(c), chunk.ackedAt(c, slot), origin);
        }
        add(stages, Stage.REPORTED, 0, reportedNanos, origin);
        stages.sort(Comparator.comparingLong(JourneyStage::nanos).thenComparing(JourneyStage::stage));
        return stages;
    }

    private static void add(List<JourneyStage> stages, Stage stage, long peer, long nanos, long origin) {
        if (nanos != 0) {
            stages.add(new JourneyStage(stage.toString(), peer, nanos - origin));
        }
    }

    private long peer(Stage stage) {
        return switch (stage) {
            case PROPOSAL_RECEIVED, APPEND_RECEIVED, ACK_SENT -> chunk.from[slot];
            case COMMITTED -> chunk.committedBy[slot];
            case RECEIVED, PROPOSED, FORWARDED, APPENDED, SENT, WRITE_BEGUN, SYNCED, ACK_RECEIVED, APPLIED, ANSWERED, REPORTED -> 0;
        };
    }

    /// The earliest recorded time.
    public long origin() {
        long first = Long.MAX_VALUE;
        for (long[] lane : chunk.stages) {
            first = lane[slot] == 0 ? first : Math.min(first, lane[slot]);
        }
        return first;
    }

    /// This entry's message exchanges with peers, if both the send and receive times are known.
    List<JourneyExchange> exchanges(long origin) {
        List<JourneyExchange> all = new ArrayList<>();
        add(all, chunk.from[slot], chunk.stages[StageTimes.ACK_SENT][slot], chunk.stages[StageTimes.APPEND_RECEIVED][slot], origin);
        for (int c = 0; c < PeerColumns.MAX; c++) {
            add(all, columns.id(c), chunk.sentAt(c, slot), chunk.ackedAt(c, slot), origin);
        }
        return all;
    }

    private void add(List<JourneyExchange> all, long peer, long sent, long received, long origin) {
        if (sent != 0 && received != 0) {
            all.add(new JourneyExchange(index(), term(), peer, sent - origin, received - origin));
        }
    }
}
