package dev.raftd.server.start.command;

import dev.raftd.server.start.process.BuildVersion;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(name = "version", description = "Prints the version of raftd and the commit of its sources.", mixinStandardHelpOptions = true, versionProvider = Main.VersionText.class)
final class DaemonVersionCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().getOut().println(BuildVersion.text());
    }
}
