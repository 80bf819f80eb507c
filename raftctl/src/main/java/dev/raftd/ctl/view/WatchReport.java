package dev.raftd.ctl.view;

import dev.raftd.MemberIds;
import dev.raftd.api.StatusResponse.WatchStatus;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.output.TextTable;
import java.util.List;

/// The watches of each member, and how far the slowest one is behind.
///
/// @param unknown the members that have not reported their watches
public record WatchReport(List<MemberWatches> members, List<Long> unknown) {
    /// @param missing           number of revisions that the slowest client has not received
    /// @param compactedRevision the oldest revision that can be read
    public record MemberWatches(long id, WatchStatus watches, long missing, long compactedRevision) {}

    public static WatchReport of(ClusterStatus status) {
        return new WatchReport(status.members().stream().map(WatchReport::of).toList(), status.unreported());
    }

    private static MemberWatches of(StatusResponse member) {
        WatchStatus watches = member.store().watches();
        long missing = watches.behind() == 0 ? 0 : Math.max(0, member.store().revision() - watches.oldestRevision() + 1);
        return new MemberWatches(member.self().id(), watches, missing, member.store().size().compactedRevision());
    }

    public void print(LineOutput out) {
        int behind = members.stream().mapToInt(member -> member.watches.behind()).sum();
        long compacted = members.stream().mapToLong(member -> member.watches.compacted()).sum();
        out.message(behind == 0 ? Style.GOOD : Style.BAD, behind == 0
                ? "every watch " + (unknown.isEmpty() ? "" : "on the members that answered ") + "has reported all changes"
                : behind + (behind == 1 ? " watch is" : " watches are")
                        + " behind: the client reads changes more slowly than they are made");
        if (!unknown.isEmpty()) {
            out.message(Style.BAD, "the watches on " + MemberIds.members(unknown) + " are unknown; 'raftctl why' shows the reason");
        }
        out.line("");
        TextTable table = new TextTable("MEMBER", "WATCHES", "BEHIND", "SLOWEST", "MISSING REVISIONS", "ENDED BY COMPACTION")
                .cut("SLOWEST");
        for (MemberWatches member : members) {
            WatchStatus watches = member.watches;
            table.row(watches.behind() == 0 ? Style.PLAIN : Style.BAD, Long.toUnsignedString(member.id), watches.count(), watches.behind(),
                    watches.behind() == 0 ? "-" : Printable.line(watches.oldestKeys()),
                    watches.behind() == 0 ? "-" : watches.oldestRevision() + " and " + (member.missing - 1) + " more", watches.compacted());
        }
        out.table(table);
        if (behind > 0) {
            out.message("next      make the client faster, or watch fewer keys; a watch ends when its undelivered changes are compacted");
        }
        if (compacted > 0) {
            out.message(
                    "next      after a compaction ends a watch, the client must read its keys again and watch from the revision"
                            + " of that read; keep more history with the members' --auto-compaction-retention");
        }
    }
}
