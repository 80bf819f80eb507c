package dev.raftd.ctl.command;

import picocli.CommandLine;

/// A command with settings that annotations cannot express, such as subcommands with constructor arguments.
interface Configured {
    void configure(CommandLine self);
}
