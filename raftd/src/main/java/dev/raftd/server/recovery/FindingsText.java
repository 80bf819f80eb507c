package dev.raftd.server.recovery;

import dev.raftd.MemberIds;
import dev.raftd.api.StatusResponse.ConfigStatus;
import dev.raftd.server.recovery.Findings.MemberFound;
import dev.raftd.server.recovery.Findings.PendingConfig;
import dev.raftd.server.recovery.Findings.RangeFound;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Formats findings for display.
public final class FindingsText {
    private final Findings found;
    private final List<String> lines = new ArrayList<>();

    private FindingsText(Findings found) {
        this.found = found;
    }

    public static List<String> lines(Findings found) {
        FindingsText text = new FindingsText(found);
        text.members();
        if (found.best() != 0) {
            text.quorum();
            found.ranges().forEach(text::range);
            text.possibleLoss();
        }
        text.lines.add("next: " + found.next());
        return text.lines;
    }

    private void members() {
        lines.add("cluster " + found.clusterId());
        for (MemberFound m : found.members()) {
            lines.add(MemberIds.member(m.id()) + "  " + m.directory()
                    + (m.id() == found.best() ? "  (the most up-to-date log)" : ""));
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
        lines.add(found.quorumPresent()
                ? "quorum: available"
                : "quorum: lost" + (found.missing().isEmpty() ? "" : "; the logs of these voters are missing: " + ids(found.missing())));
    }

    private void range(RangeFound r) {
        lines.add(heading(r));
        if (r.compacted() > 0 && r.fate() == Findings.EntryFate.COMMITTED) {
            lines.add("  " + r.compacted() + " of them are only in the snapshot");
        }
        EntryEffects.lines(r).forEach(line -> lines.add("  " + line));
    }

    private String heading(RangeFound r) {
        String indexes = r.first() == r.last() ? "index " + r.first() : "indexes " + r.first() + " to " + r.last();
        return switch (r.fate()) {
            case COMMITTED -> "certainly committed: " + indexes;
            case POSSIBLE -> "possibly committed: " + indexes
                    + (found.missing().isEmpty() ? ", but no log proves it" : ", because the missing members may have completed a quorum");
            case NOT_COMMITTED -> "not committed: " + indexes + ", because no quorum can have had them";
            case DROPPED ->
                "never committed: " + indexes + " of " + MemberIds.member(r.member())
                        + ", which are missing from the most up-to-date log";
        };
    }

    private void possibleLoss() {
        if (!found.quorumPresent()) {
            lines.add(found.missingMayHoldMore()
                    ? "lost: unknown; the missing members may have acknowledged entries after the end of the most up-to-date log"
                    : "lost: nothing; the missing members do not form a quorum");
        }
    }

    private static String ids(List<Long> ids) {
        return ids.stream().map(Long::toUnsignedString).collect(Collectors.joining(" "));
    }
}
