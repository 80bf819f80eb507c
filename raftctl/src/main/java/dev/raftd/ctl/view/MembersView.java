package dev.raftd.ctl.view;

import dev.raftd.why.MarginReport;
import java.util.ArrayList;
import dev.raftd.MemberIds;
import dev.raftd.api.Member.PendingRole;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.TransferResponse;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.output.TextTable;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The members and their roles.
public final class MembersView {
    private MembersView() {}

    public static void print(MembersResponse answer, LineOutput out) {
        boolean hasNames = answer.members().stream().map(member -> MemberIds.text(member.id())).anyMatch(id -> !out.named(id).equals(id));
        TextTable table = hasNames
                ? new TextTable("NAME", "ID", "ROLE", "LEADER", "PEER URL", "CLIENT URL")
                : new TextTable("ID", "ROLE", "LEADER", "PEER URL", "CLIENT URL");
        for (Member member : answer.members()) {
            List<String> cells = new ArrayList<>(List.of(MemberIds.text(member.id()), member.learner() ? "learner" : "voter",
                    ViewText.yesOrNo(member.leader()), member.peerUrl(), member.clientUrl() == null ? "-" : member.clientUrl()));
            if (hasNames) {
                cells.add(1, "0x" + Long.toHexString(member.id()));
            }
            table.row(member.leader() ? Style.GOOD : Style.PLAIN, cells.toArray());
        }
        out.table(table);
        pendingRoles(answer.members(), out);
    }

    /// Role changes that will happen automatically, one line per member.
    static void pendingRoles(List<Member> members, LineOutput out) {
        for (Member member : members) {
            if (member.pendingRole() != null) {
                out.message(Printable.line(MemberIds.member(member.id()) + " " + pendingRole(member.pendingRole())));
            }
        }
    }

    public static void drained(Collection<Long> ids, LineOutput out) {
        ids.forEach(id -> out.message(Style.BAD, MemberIds.member(id) + " is drained; a restart or 'raftctl members drain --cancel "
                + MemberIds.text(id) + "' ends that"));
    }

    /// Prints nothing if the margin is unknown.
    public static void margin(@Nullable MarginReport margin, LineOutput out) {
        if (margin != null) {
            out.message(margin.absent().isEmpty() ? Style.PLAIN : Style.BAD, Printable.line("margin: " + margin.sentence()));
        }
    }

    /// The members after a change, and the next step for the operator.
    public static void changed(MembersResponse answer, LineOutput out) {
        print(answer, out);
        if (answer.note() != null) {
            out.message(Printable.line(answer.note()));
        }
    }

    /// A description such as `becomes a voter when caught up: 120 entries behind`.
    private static String pendingRole(PendingRole pendingRole) {
        if (!pendingRole.becomes().equals(PendingRole.VOTER)) {
            return pendingRole.replacedBy() == 0
                    ? "is being removed"
                    : "will be removed when member " + MemberIds.orDash(pendingRole.replacedBy()) + " has caught up";
        }
        String becomes = pendingRole.replaces() == 0 ? "becomes a voter" : "replaces member " + MemberIds.orDash(pendingRole.replaces());
        return becomes + " when caught up" + (pendingRole.waitsFor() == null ? "" : ": " + pendingRole.waitsFor());
    }

    public static void transferred(TransferResponse answer, LineOutput out) {
        out.message(MemberIds.member(answer.leader()) + " leads term " + answer.term());
    }
}
