package dev.raftd.ctl.view;

import dev.raftd.api.ChangePreview.ConfigStage;
import dev.raftd.api.ChangePreview;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.output.TextTable;
import java.util.List;
import java.util.stream.Collectors;

/// Preview of a membership change: the resulting configurations, and whether the cluster would accept it.
public final class ChangeView {
    private ChangeView() {}

    public static void print(ChangePreview preview, LineOutput out) {
        out.message(Style.HEADING, Printable.line(preview.change()));
        TextTable table = new TextTable("STAGE", "VOTERS", "LEARNERS", "QUORUM", "SURVIVES", "HEALTHY", "CAN LOSE NOW");
        for (ConfigStage stage : preview.stages()) {
            table.row(stage.survivesNow() < 0 ? Style.BAD : Style.PLAIN, stage.name(),
                    joint(ids(stage.voters()), ids(stage.votersOutgoing()), stage), ids(stage.learners()),
                    joint(quorum(stage.quorum(), stage.voters()), quorum(stage.quorumOutgoing(), stage.votersOutgoing()), stage),
                    stage.survives() + failures(stage.survives()), ids(stage.healthy()),
                    stage.survivesNow() < 0 ? "no quorum" : Integer.toString(stage.survivesNow()));
        }
        out.table(table);
        verdict(preview, out);
        if (preview.note() != null) {
            out.message(Printable.line(preview.note()));
        }
    }

    private static void verdict(ChangePreview preview, LineOutput out) {
        if (preview.refusal() == null) {
            out.message("the cluster would accept this change; nothing was changed");
        } else {
            out.message(Style.BAD, Printable.line("the cluster would refuse this change: " + preview.refusal()));
        }
        if (preview.risk() != null) {
            out.message(Style.BAD, Printable.line("--force overrides the check; then " + preview.risk()));
        }
    }

    private static String joint(String incoming, String outgoing, ConfigStage stage) {
        return stage.votersOutgoing().isEmpty() ? incoming : incoming + " & " + outgoing;
    }

    private static String quorum(int quorum, List<Long> voters) {
        return quorum + " of " + voters.size();
    }

    private static String failures(int count) {
        return count == 1 ? " failure" : " failures";
    }

    private static String ids(List<Long> ids) {
        return ids.isEmpty() ? "-" : ids.stream().map(Long::toUnsignedString).collect(Collectors.joining(","));
    }
}
