package dev.raftd.ctl.session;

import picocli.CommandLine;

/// A command with settings that annotations cannot express, such as subcommands with constructor arguments.
public interface Configured {
    void configure(CommandLine self);
}
