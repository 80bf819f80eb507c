package dev.raftd.journey;

import dev.raftd.api.JourneyPart.JourneyStage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The stages of all members on one time axis. Confined to one thread.
final class JourneyTimeline {
    /// A stage of one member.
    static final class StagePoint {
        final long member;
        final Stage stage;
        final long peer;
        long nanos;

        StagePoint(long member, Stage stage, long peer, long nanos) {
            this.member = member;
            this.stage = stage;
            this.peer = peer;
            this.nanos = nanos;
        }
    }

    private final List<StagePoint> points = new ArrayList<>();
    /// The largest amount by which a stage was moved because it appeared to precede its cause.
    private long maxMovedNanos;

    /// @param shift offset to add to the stage's time
    void add(long member, JourneyStage stage, long shift) {
        for (Stage known : Stage.values()) {
            if (known.toString().equals(stage.stage())) {
                points.add(new StagePoint(member, known, stage.peer(), stage.nanos() + shift));
            }
        }
    }

    /// The earliest record of a member's stage, for any peer; null if there is none.
    @Nullable
    StagePoint find(long member, Stage stage) {
        return points.stream().filter(p -> p.member == member && p.stage == stage).min(Comparator.comparingLong(p -> p.nanos)).orElse(null);
    }

    @Nullable
    StagePoint find(long member, Stage stage, long peer) {
        return points.stream().filter(p -> p.member == member && p.stage == stage && p.peer == peer).findFirst().orElse(null);
    }

    /// If the effect precedes its cause, moves it to the time of the cause.
    void putInOrder(@Nullable StagePoint cause, @Nullable StagePoint effect) {
        if (cause != null && effect != null && effect.nanos < cause.nanos) {
            maxMovedNanos = Math.max(maxMovedNanos, cause.nanos - effect.nanos);
            effect.nanos = cause.nanos;
        }
    }

    long maxMovedNanos() {
        return maxMovedNanos;
    }

    long first() {
        return points.stream().mapToLong(p -> p.nanos).min().orElse(0);
    }

    long last() {
        return points.stream().mapToLong(p -> p.nanos).max().orElse(0);
    }

    /// A member's stages in chronological order, relative to the origin.
    List<JourneyStage> of(long member, long origin) {
        return points.stream().filter(p -> p.member == member)
                .sorted(Comparator.<StagePoint>comparingLong(p -> p.nanos).thenComparing(p -> p.stage).thenComparing(p -> p.peer,
                        Long::compareUnsigned))
                .map(p -> new JourneyStage(p.stage.toString(), p.peer, p.nanos - origin)).toList();
    }

    /// The peers whose acknowledgements the member had received by the given time.
    List<Long> acknowledgingPeers(long member, long nanos) {
        return points.stream().filter(p -> p.member == member && p.stage == Stage.ACK_RECEIVED && p.nanos <= nanos).map(p -> p.peer)
                .toList();
    }
}
