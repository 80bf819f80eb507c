package dev.raftd.ctl.command;

import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(name = "snapshot", description = {"Saves backups of the store, and verifies them.",
        "'raftd restore' creates a new cluster from a backup."})
final class SnapshotCommand implements Configured {
    private final Invocation invocation;

    SnapshotCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void configure(CommandLine self) {
        self.addSubcommand("save", new SnapshotSaveCommand(invocation));
        self.addSubcommand("status", new SnapshotStatusCommand(invocation));
        self.addSubcommand("copy", new SnapshotCopyCommand(invocation));
    }
}
