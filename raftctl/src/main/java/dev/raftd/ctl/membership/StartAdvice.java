package dev.raftd.ctl.membership;

import dev.raftd.api.Evidence;
import dev.raftd.ctl.client.Attempt;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.service.DiagnosisClient;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.why.JoinCommand;
import org.jspecify.annotations.Nullable;

/// Completes the leader's note about starting a new member with the cluster's settings.
///
/// Scripts take the note's command from standard output and append their own flags, and raftd rejects a repeated flag. So only a terminal
/// shows the complete command in place of the note. Elsewhere, it goes to standard error.
///
/// @param command null if no member has reported its settings
public record StartAdvice(Invocation invocation, @Nullable JoinCommand command) {
    public static StartAdvice of(Invocation invocation, NewMember member) throws CommandException {
        Cluster cluster = invocation.cluster();
        // the change is done, so a failure of this request must not fail the command
        return new StartAdvice(invocation,
                new DiagnosisClient(cluster).why(cluster.connected(), 0,
                        cluster.timeout()) instanceof Attempt.Answered<Evidence>(Evidence evidence)
                                ? JoinCommand.of(member.id(), member.peerUrl(), evidence)
                                : null);
    }

    /// The note for standard output.
    public @Nullable String note(@Nullable String ofLeader) {
        return command != null && isForPeople() ? JoinCommand.NOT_RUNNING + "start it with: " + command.line() : ofLeader;
    }

    /// Prints what the note lacks.
    public void printRest() {
        LineOutput to = isForPeople() ? invocation.out() : invocation.session().err();
        if (command == null) {
            to.message("add to the command: " + JoinCommand.allSettings());
        } else if (isForPeople()) {
            to.message("add to the command: " + command.missing());
        } else {
            to.line("the new member also needs " + command.missing());
            to.line(Printable.line("with the settings that the cluster reports, the command is: " + command.line()));
        }
    }

    private boolean isForPeople() {
        return invocation.session().isTerminal() && !invocation.isJson();
    }
}
