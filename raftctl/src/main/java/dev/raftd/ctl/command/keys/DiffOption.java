package dev.raftd.ctl.command.keys;

import dev.raftd.ctl.session.CommandException;
import picocli.CommandLine.Option;

/// The options of the commands that can compare the versions of a value.
final class DiffOption {
    @Option(names = "--diff", description = "Print only the fields that have changed, for JSON and Kubernetes objects.")
    private boolean diff;

    @Option(names = "--show-secrets", description = "With --diff, print the values in a Kubernetes Secret instead of masking them.")
    private boolean showSecrets;

    boolean isOn() {
        return diff;
    }

    boolean showsSecrets() {
        return showSecrets;
    }

    void check() throws CommandException {
        if (showSecrets && !diff) {
            throw CommandException.usage("usage", "--show-secrets needs --diff", "add --diff, or remove --show-secrets");
        }
    }
}
