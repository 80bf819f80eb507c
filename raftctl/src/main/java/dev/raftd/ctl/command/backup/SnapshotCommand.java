package dev.raftd.ctl.command.backup;

import dev.raftd.ctl.session.Configured;
import dev.raftd.ctl.session.Invocation;
import picocli.CommandLine.Command;
import picocli.CommandLine;

@Command(name = "snapshot", description = {"Saves backups of the store, and verifies them.",
        "'raftd restore' creates a new cluster from a backup."})
public final class SnapshotCommand implements Configured {
    private final Invocation invocation;

    public SnapshotCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void configure(CommandLine self) {
        self.addSubcommand("save", new SnapshotSaveCommand(invocation));
        self.addSubcommand("status", new SnapshotStatusCommand(invocation));
        self.addSubcommand("copy", new SnapshotCopyCommand(invocation));
    }
}
