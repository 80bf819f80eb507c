package dev.raftd.ctl.command;

import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(name = "record", description = {"Saves the recent inputs and outputs of a member's Raft core.",
        "'raftctl replay' steps through them."})
final class RecordCommand implements Configured {
    private final Invocation invocation;

    RecordCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void configure(CommandLine self) {
        self.addSubcommand("save", new RecordSaveCommand(invocation));
    }
}
