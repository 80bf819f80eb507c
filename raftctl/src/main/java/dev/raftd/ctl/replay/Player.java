package dev.raftd.ctl.replay;

import dev.raftd.MemberIds;
import dev.raftd.raft.RawNode;
import dev.raftd.recording.MergedTimeline;
import dev.raftd.recording.Recording;
import dev.raftd.recording.RecordingException;
import dev.raftd.recording.Replay;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Replays several recordings together in the order of their merged timeline.
public final class Player {
    /// A replayed event.
    ///
    /// @param number event number; see [Player#number]
    /// @param member member index
    /// @param sentAt if this event received a message, the number of the event that sent it; otherwise 0
    public record ReplayedStep(long number, int member, Replay.ReplayStep step, long sentAt) {}

    private final MergedTimeline timeline;
    private final List<Replay> replays = new ArrayList<>();
    /// For each recording, the positions of its events in the timeline, ascending.
    private final int[][] eventPositions;
    private int position;
    private volatile boolean interrupted;

    public Player(List<Recording> recordings) throws RecordingException {
        timeline = MergedTimeline.of(recordings);
        if (timeline.size() == 0) {
            throw new IllegalArgumentException("the recordings contain no events");
        }
        eventPositions = new int[recordings.size()][];
        int[] counts = new int[recordings.size()];
        for (int i = 0; i < recordings.size(); i++) {
            eventPositions[i] = new int[Math.toIntExact(recordings.get(i).eventCount())];
            replays.add(new Replay(recordings.get(i)));
        }
        for (int i = 0; i < timeline.size(); i++) {
            int recording = timeline.at(i).recording();
            eventPositions[recording][counts[recording]++] = i;
        }
    }

    /// A summary such as `3 members, 300 events: 1 to 300`.
    public String summary() {
        return members() + (members() == 1 ? " member, " : " members, ") + size() + " events: " + number(0) + " to " + number(size() - 1);
    }

    /// Describes the first recording that has missing events; null if all are complete.
    public @Nullable String describeGap() {
        for (Replay replay : replays) {
            Recording r = replay.recording();
            if (r.hasGap()) {
                return "the recording of " + MemberIds.member(r.origin().node()) + " is missing events between " + r.firstSeq()
                        + " and "
                        + r.lastSeq();
            }
        }
        return null;
    }

    int members() {
        return replays.size();
    }

    Replay replay(int member) {
        return replays.get(member);
    }

    RawNode node(int member) {
        return replays.get(member).node();
    }

    /// The id of a member.
    long id(int member) {
        return replays.get(member).recording().origin().node();
    }

    String name(int member) {
        return MemberIds.text(id(member));
    }

    /// Number of events replayed so far.
    int position() {
        return position;
    }

    int size() {
        return timeline.size();
    }

    boolean isAtEnd() {
        return position == timeline.size();
    }

    /// The event number at a timeline position. Position -1 gives the first event number minus one.
    long number(int at) {
        if (replays.size() > 1) {
            return at + 1;
        }
        return at < 0 ? timeline.at(0).seq() - 1 : timeline.at(at).seq();
    }

    /// The event number of the last replayed event.
    long number() {
        return number(position - 1);
    }

    /// The position just after the event with this number: how many events must be replayed to include it.
    ///
    /// @throws IllegalArgumentException if no event has this number
    int positionOf(long number) {
        int low = 0;
        int high = size();
        while (low < high) {
            int middle = (low + high) / 2;
            if (number(middle) < number) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        if (number == number(-1)) {
            return 0;
        }
        if (low == size() || number(low) != number) {
            throw new IllegalArgumentException(
                    "event " + number + " does not exist; the events are " + number(0) + " to " + number(size() - 1));
        }
        return low + 1;
    }

    @Nullable
    ReplayedStep next() throws RecordingException {
        if (isAtEnd()) {
            return null;
        }
        MergedTimeline.TimelineEvent event = timeline.at(position);
        Replay.ReplayStep step = replays.get(event.recording()).next();
        if (step == null) {
            throw new IllegalStateException("the timeline has more events than the recording");
        }
        position++;
        return new ReplayedStep(number(), event.recording(), step, event.sentAt() < 0 ? 0 : number(event.sentAt()));
    }

    /// The last replayed event; null if it is not available.
    @Nullable
    ReplayedStep last() {
        if (position == 0) {
            return null;
        }
        MergedTimeline.TimelineEvent event = timeline.at(position - 1);
        Replay.ReplayStep step = replays.get(event.recording()).last();
        return step == null ? null : new ReplayedStep(number(), event.recording(), step, event.sentAt() < 0 ? 0 : number(event.sentAt()));
    }

    void goTo(int target) throws RecordingException {
        for (int i = 0; i < replays.size(); i++) {
            int events = eventsBefore(i, target);
            Replay replay = replays.get(i);
            replay.goTo(events == 0 ? replay.recording().firstSeq() - 1 : timeline.at(eventPositions[i][events - 1]).seq());
        }
        position = target;
    }

    /// Counts a member's events before a timeline position.
    private int eventsBefore(int member, int at) {
        int found = Arrays.binarySearch(eventPositions[member], at);
        return found < 0 ? -found - 1 : found;
    }

    /// The position after the first event at which the predicate holds for the event's member, or -1. Uses binary search, so the predicate
    /// must stay true once it holds.
    int firstPositionWhere(Predicate<RawNode> reached) throws RecordingException {
        int first = -1;
        for (int i = 0; i < replays.size(); i++) {
            Recording recording = replays.get(i).recording();
            if (recording.eventCount() == 0) {
                continue;
            }
            int low = 1;
            int high = eventPositions[i].length + 1;
            while (low < high) {
                int middle = (low + high) / 2;
                replays.get(i).goTo(timeline.at(eventPositions[i][middle - 1]).seq());
                if (reached.test(node(i))) {
                    high = middle;
                } else {
                    low = middle + 1;
                }
            }
            if (low <= eventPositions[i].length && (first < 0 || eventPositions[i][low - 1] + 1 < first)) {
                first = eventPositions[i][low - 1] + 1;
            }
        }
        goTo(position);
        return first;
    }

    /// Stops the running command after the current event. May be called from any thread.
    public void interrupt() {
        interrupted = true;
    }

    boolean getAndClearInterrupted() {
        boolean wasInterrupted = interrupted;
        interrupted = false;
        return wasInterrupted;
    }
}
