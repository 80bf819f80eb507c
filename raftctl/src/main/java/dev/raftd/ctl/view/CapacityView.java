package dev.raftd.ctl.view;

import dev.raftd.MemberIds;
import dev.raftd.api.Capacity;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// The size of the index, and the limit that the cluster is closest to.
final class CapacityView {
    /// From this use of a limit, the line is a warning with a next step. The alert rules have the same threshold.
    private static final int WARNING_PERCENT = 80;

    private record MemberCapacity(long id, Capacity capacity) {}

    private CapacityView() {}

    /// Prints nothing if no member reports its capacity.
    static void print(List<StatusResponse> members, LineOutput out) {
        List<MemberCapacity> known = new ArrayList<>();
        for (StatusResponse member : members) {
            if (member.capacity() != null) {
                known.add(new MemberCapacity(member.self().id(), member.capacity()));
            }
        }
        if (known.isEmpty()) {
            return;
        }
        Capacity.LimitUse index = Collections.max(known, Comparator.comparingDouble(m -> m.capacity.index().ratio())).capacity.index();
        MemberCapacity fullest = Collections.max(known, Comparator.comparingDouble(m -> m.capacity.closestUse().ratio()));
        String limit = fullest.capacity.closest();
        int percent = fullest.capacity.closestUse().percent();
        String line = Printable.line("index: " + ViewText.bytes(index.usedBytes())
                + (index.limitBytes() == 0 ? "" : " of " + ViewText.bytes(index.limitBytes())) + "; closest limit: " + limit
                + (limit.equals(Capacity.DISK) ? " of " + MemberIds.member(fullest.id) : "") + ", " + percent + " % used");
        if (percent < WARNING_PERCENT) {
            out.message(line);
        } else {
            out.message(Style.BAD, line + "; delete keys, or " + howToRaise(limit));
        }
    }

    private static String howToRaise(String limit) {
        return switch (limit) {
            case Capacity.DISK -> "free space on that disk";
            case Capacity.INDEX -> "raise the heap on all members, and --index-limit if it is set";
            default -> "raise the quota on all members";
        };
    }
}
