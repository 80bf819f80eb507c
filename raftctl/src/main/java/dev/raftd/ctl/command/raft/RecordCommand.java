package dev.raftd.ctl.command.raft;

import dev.raftd.ctl.session.Configured;
import dev.raftd.ctl.session.Invocation;
import picocli.CommandLine.Command;
import picocli.CommandLine;

@Command(name = "record", description = {"Saves the recent inputs and outputs of a member's Raft core.",
        "'raftctl replay' steps through them."})
public final class RecordCommand implements Configured {
    private final Invocation invocation;

    public RecordCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void configure(CommandLine self) {
        self.addSubcommand("save", new RecordSaveCommand(invocation));
    }
}
