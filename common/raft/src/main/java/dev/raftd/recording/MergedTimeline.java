package dev.raftd.recording;

import dev.raftd.MemberIds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Merges several members' recordings into a single timeline in which every message is sent before it is received.
///
/// Messages are matched by content: each received message is paired with the earliest unmatched sent message that has the same content.
/// Frequent messages, such as heartbeats, are also matched by time; the offset between the clocks is derived from messages with unique
/// content. Recorded timestamps decide the order when messages do not, or when messages imply conflicting orders, which can happen at the
/// start of a recording. Immutable.
public final class MergedTimeline {
    /// Tolerance for clock error when a frequent message is matched by time.
    private static final long SLACK_MICROS = 1_000_000;

    private record Direction(long from, long to) {}

    /// @param recording index of the event's recording in the list
    /// @param sentAt    the timeline position at which the received message was sent; -1 if there is no message or the send was not
    ///                  recorded
    public record TimelineEvent(int recording, long seq, int sentAt) {}

    private final List<Recording> recordings;
    private final int[] recording;
    private final long[] seq;
    private final int[] sentAt;

    private MergedTimeline(List<Recording> recordings, int[] recording, long[] seq, int[] sentAt) {
        this.recordings = recordings;
        this.recording = recording;
        this.seq = seq;
        this.sentAt = sentAt;
    }

    /// @throws IllegalArgumentException if two recordings are from the same member, or the recordings are from different clusters
    public static MergedTimeline of(List<Recording> recordings) throws RecordingException {
        for (int i = 0; i < recordings.size(); i++) {
            for (int j = 0; j < i; j++) {
                requireCompatible(recordings.get(j).origin(), recordings.get(i).origin());
            }
        }
        return new Merge(recordings).merged();
    }

    private static void requireCompatible(RecorderConfig.Origin a, RecorderConfig.Origin b) {
        if (a.node() == b.node()) {
            throw new IllegalArgumentException(
                    "two recordings are from " + MemberIds.member(a.node()) + "; pass one recording per member");
        }
        if (!a.cluster().equals(b.cluster())) {
            throw new IllegalArgumentException("the recordings are from different clusters, " + a.cluster() + " and " + b.cluster());
        }
    }

    public List<Recording> recordings() {
        return recordings;
    }

    public int size() {
        return seq.length;
    }

    /// The event at a position, starting at 0.
    public TimelineEvent at(int position) {
        return new TimelineEvent(recording[position], seq[position], sentAt[position]);
    }

    /// The remaining events of one recording.
    private static final class RecordingCursor {
        private final Recording recording;
        private int section;
        private EventReader reader;
        private @Nullable RecordedEvent head;
        private @Nullable MessageSummary received;

        RecordingCursor(Recording recording) throws RecordingException {
            this.recording = recording;
            reader = new EventReader(recording, recording.sections().getFirst());
            advance();
        }

        void advance() throws RecordingException {
            head = reader.next();
            while (head == null && section + 1 < recording.sections().size()) {
                reader = new EventReader(recording, recording.sections().get(++section));
                head = reader.next();
            }
            received = head == null ? null : MessageSummary.received(head.input());
        }

        List<MessageSummary> sent() throws RecordingException {
            RecordedEvent event = head;
            return event == null || event.ready() == null ? List.of() : MessageSummary.sent(event.ready(), recording.origin().node());
        }
    }

    private static final class Merge {
        private final List<Recording> recordings;
        private final Map<Long, ArrayDeque<Long>> pendingSends = new HashMap<>();
        /// The smallest receive time minus send time. Each member uses its own clock, so this includes the clock offset.
        private final Map<Direction, Long> minTransitMicros = new HashMap<>();
        private final Map<Long, ArrayDeque<Integer>> inFlight = new HashMap<>();
        private final List<RecordingCursor> cursors = new ArrayList<>();
        private final int[] recording;
        private final long[] seq;
        private final int[] sentAt;
        private int size;

        Merge(List<Recording> recordings) throws RecordingException {
            this.recordings = List.copyOf(recordings);
            int count = Math.toIntExact(recordings.stream().mapToLong(Recording::eventCount).sum());
            recording = new int[count];
            seq = new long[count];
            sentAt = new int[count];
            Arrays.fill(sentAt, -1);
            for (Recording r : recordings) {
                if (recordings.size() > 1) {
                    collectSends(new RecordingCursor(r));
                }
                cursors.add(new RecordingCursor(r));
            }
            for (Recording r : recordings) {
                if (recordings.size() > 1) {
                    compareClocks(new RecordingCursor(r));
                }
            }
        }

        private void compareClocks(RecordingCursor cursor) throws RecordingException {
            for (; cursor.head != null; cursor.advance()) {
                MessageSummary received = cursor.received;
                ArrayDeque<Long> sends = received == null || received.isFrequent() ? null : pendingSends.get(received.key());
                if (received != null && sends != null) {
                    minTransitMicros.merge(new Direction(received.from(), received.to()), cursor.head.timeMicros() - sends.getFirst(),
                            Math::min);
                }
            }
        }

        private long minTransitMicros(MessageSummary e) {
            Long forward = minTransitMicros.get(new Direction(e.from(), e.to()));
            Long backward = minTransitMicros.get(new Direction(e.to(), e.from()));
            return forward != null ? forward : backward != null ? -backward : 0;
        }

        private void collectSends(RecordingCursor cursor) throws RecordingException {
            for (; cursor.head != null; cursor.advance()) {
                for (MessageSummary e : cursor.sent()) {
                    pendingSends.computeIfAbsent(e.key(), _ -> new ArrayDeque<>(2)).add(cursor.head.timeMicros());
                }
            }
        }

        MergedTimeline merged() throws RecordingException {
            for (RecordingCursor cursor = next(); cursor != null; cursor = next()) {
                appendEvent(cursor);
            }
            return new MergedTimeline(recordings, recording, seq, sentAt);
        }

        /// The cursor with the earliest event that is not waiting for a message to be sent. If all are waiting, returns the earliest one.
        private @Nullable RecordingCursor next() {
            RecordingCursor unblocked = null;
            RecordingCursor earliest = null;
            for (RecordingCursor cursor : cursors) {
                RecordedEvent head = cursor.head;
                if (head == null) {
                    continue;
                }
                earliest = earliest == null || head.timeMicros() < time(earliest) ? cursor : earliest;
                if (!isBlocked(cursor, head)) {
                    unblocked = unblocked == null || head.timeMicros() < time(unblocked) ? cursor : unblocked;
                }
            }
            return unblocked != null ? unblocked : earliest;
        }

        private static long time(RecordingCursor cursor) {
            RecordedEvent head = cursor.head;
            return head == null ? Long.MAX_VALUE : head.timeMicros();
        }

        private boolean isBlocked(RecordingCursor cursor, RecordedEvent head) {
            MessageSummary received = cursor.received;
            if (received == null || inFlight.containsKey(received.key())) {
                return false;
            }
            ArrayDeque<Long> sends = pendingSends.get(received.key());
            return sends != null
                    && !(received.isFrequent() && sends.getFirst() > head.timeMicros() - minTransitMicros(received) + SLACK_MICROS);
        }

        private void appendEvent(RecordingCursor cursor) throws RecordingException {
            RecordedEvent event = cursor.head;
            if (event == null) {
                return;
            }
            MessageSummary received = cursor.received;
            ArrayDeque<Integer> sends = received == null ? null : inFlight.get(received.key());
            if (received != null && sends != null) {
                sentAt[size] = removeFirst(inFlight, received.key(), sends);
            }
            if (recordings.size() > 1) {
                for (MessageSummary e : cursor.sent()) {
                    ArrayDeque<Long> times = pendingSends.get(e.key());
                    if (times != null) {
                        removeFirst(pendingSends, e.key(), times);
                    }
                    inFlight.computeIfAbsent(e.key(), _ -> new ArrayDeque<>(2)).add(size);
                }
            }
            recording[size] = cursors.indexOf(cursor);
            seq[size] = event.seq();
            size++;
            cursor.advance();
        }

        private static <T> T removeFirst(Map<Long, ArrayDeque<T>> map, long key, ArrayDeque<T> queue) {
            T first = queue.removeFirst();
            if (queue.isEmpty()) {
                map.remove(key);
            }
            return first;
        }
    }
}
