package dev.raftd.server.lifecycle.recover;

import dev.raftd.MemberIds;
import dev.raftd.api.StatusResponse.ConfigStatus;
import dev.raftd.server.lifecycle.recover.Findings.InspectedMember;
import dev.raftd.server.lifecycle.recover.Findings.InspectedRange;
import dev.raftd.server.lifecycle.recover.Findings.PendingConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Formats findings for display.
public final class FindingsText {
    private final Findings findings;
    private final List<String> lines = new ArrayList<>();

    private FindingsText(Findings findings) {
        this.findings = findings;
    }

    public static List<String> lines(Findings findings) {
        FindingsText text = new FindingsText(findings);
        text.members();
        if (findings.best() != 0) {
            text.quorum();
            findings.ranges().forEach(text::range);
            text.possibleLoss();
        }
        text.lines.add("next: " + findings.next());
        return text.lines;
    }

    private void members() {
        lines.add("cluster " + findings.clusterId());
        for (InspectedMember m : findings.members()) {
            lines.add(MemberIds.member(m.id()) + "  " + m.directory()
                    + (m.id() == findings.best() ? "  (the most up-to-date log)" : ""));
            if (m.damage() != null) {
                lines.add("  damaged and ignored: " + m.damage());
                continue;
            }
            lines.add("  term " + m.term() + ", vote " + MemberIds.orDash(m.vote()) + ", commit "
                    + m.log().commit() + ", snapshot "
                    + (m.log().snapshotIndex() == 0 ? "-" : m.log().snapshotIndex()) + ", log "
                    + (m.log().firstIndex() > m.log().lastIndex()
                            ? "empty after " + m.log().lastIndex()
                            : m.log().firstIndex() + " to " + m.log().lastIndex())
                    + ", last term " + m.log().lastTerm());
            lines.add("  " + config(m.config()));
            for (PendingConfig p : m.pending()) {
                lines.add("  entry " + p.index() + ", which may not be committed, changes this to: " + config(p.config()));
            }
            m.notes().forEach(note -> lines.add("  note: " + note));
        }
    }

    static String config(ConfigStatus c) {
        String voters = c.voters().isEmpty() ? "voters unknown" : "voters " + ids(c.voters());
        String joint = c.votersOutgoing().isEmpty() ? "" : " and, until the membership change is complete, " + ids(c.votersOutgoing());
        return voters + joint + (c.learners().isEmpty() ? "" : ", learners " + ids(c.learners()));
    }

    private void quorum() {
        lines.add(findings.quorumPresent()
                ? "quorum: available"
                : "quorum: lost"
                        + (findings.missing().isEmpty() ? "" : "; the logs of these voters are missing: " + ids(findings.missing())));
    }

    private void range(InspectedRange r) {
        lines.add(heading(r));
        if (r.compacted() > 0 && r.fate() == Findings.EntryFate.COMMITTED) {
            lines.add("  " + r.compacted() + " of them are only in the snapshot");
        }
        EntryEffects.lines(r).forEach(line -> lines.add("  " + line));
    }

    private String heading(InspectedRange r) {
        String indexes = r.first() == r.last() ? "index " + r.first() : "indexes " + r.first() + " to " + r.last();
        return switch (r.fate()) {
            case COMMITTED -> "certainly committed: " + indexes;
            case POSSIBLE -> "possibly committed: " + indexes
                    + (findings.missing().isEmpty()
                            ? ", but no log proves it"
                            : ", because the missing members may have completed a quorum");
            case NOT_COMMITTED -> "not committed: " + indexes + ", because they cannot have reached a quorum";
            case DROPPED ->
                "never committed: " + indexes + " of " + MemberIds.member(r.member())
                        + ", which are missing from the most up-to-date log";
        };
    }

    private void possibleLoss() {
        if (!findings.quorumPresent()) {
            lines.add(findings.missingMayHoldMore()
                    ? "lost: unknown; the missing members may have acknowledged entries after the end of the most up-to-date log"
                    : "lost: nothing; the missing members do not form a quorum");
        }
    }

    private static String ids(List<Long> ids) {
        return ids.stream().map(Long::toUnsignedString).collect(Collectors.joining(" "));
    }
}
