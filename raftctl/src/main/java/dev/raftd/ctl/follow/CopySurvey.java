package dev.raftd.ctl.follow;

import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.survey.ClusterSurvey;
import dev.raftd.ctl.view.ClusterStatus;
import dev.raftd.ctl.view.CopyReport;

/// Reads the state of a copy. Asks all members, because only the leader knows the lag, and each member knows only its own problem.
public final class CopySurvey {
    private CopySurvey() {}

    public static CopyReport collect(Cluster cluster) throws CommandException {
        ClusterStatus status = ClusterStatus.of(new ClusterSurvey(cluster, 0).collect());
        if (status.members().isEmpty()) {
            throw new CommandException(ExitCode.UNREACHABLE, "unreachable", "the members that answered are too busy to report their state",
                    "run 'raftctl why' for the reason");
        }
        return CopyReport.of(status);
    }
}
