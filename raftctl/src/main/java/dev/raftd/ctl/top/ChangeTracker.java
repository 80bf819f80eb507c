package dev.raftd.ctl.top;

import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.top.Frame.MemberRow;
import dev.raftd.ctl.top.StatusPoller.Poll;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Computes rates and outages by comparing each poll with the previous one. Confined to one thread.
final class ChangeTracker {
    private static final long SECOND_NANOS = 1_000_000_000L;

    /// Members that have responded at least once. The others may have failed long before the first poll.
    private final Set<Long> responded = new HashSet<>();
    private Map<Long, ObservedStatus> previous = new TreeMap<>();

    /// @param nanos                 time of the poll
    /// @param unreachableSinceNanos time of the first unanswered poll
    private record ObservedStatus(@Nullable StatusResponse status, long nanos, long unreachableSinceNanos) {}

    Frame add(Poll poll) {
        Map<Long, ObservedStatus> next = new TreeMap<>();
        List<MemberRow> rows = new ArrayList<>();
        for (Poll.PolledMember answer : poll.answers()) {
            ObservedStatus before = previous.get(answer.id());
            StatusResponse status = answer.status();
            if (status != null) {
                responded.add(answer.id());
                next.put(answer.id(), new ObservedStatus(status, poll.nanos(), poll.nanos()));
                rows.add(MemberRow.of(status, rates(before, status, poll.nanos())));
            } else {
                boolean wasUnreachable = before != null && before.status == null;
                long since = wasUnreachable ? before.unreachableSinceNanos : poll.nanos();
                next.put(answer.id(), new ObservedStatus(null, poll.nanos(), since));
                long seconds = responded.contains(answer.id()) ? (poll.nanos() - since) / SECOND_NANOS : MemberRow.UNKNOWN_SECONDS;
                rows.add(MemberRow.unreachable(answer.id(), seconds, answer.reason()));
            }
        }
        previous = next;
        return new Frame(rows);
    }

    private static @Nullable Rates rates(@Nullable ObservedStatus before, StatusResponse now, long nanos) {
        return before == null || before.status == null ? null : Rates.between(before.status, now, nanos - before.nanos);
    }
}
