package dev.raftd.ctl.command;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The help of a command: its own options first, and apart from them the options that all commands share.
public final class CommandHelp extends Help {
    CommandHelp(CommandSpec command, ColorScheme colours) {
        super(command, colours);
    }

    /// Whether a subcommand has this option from `raftctl` itself. `journey` has a `--key` of its own.
    public static boolean isShared(OptionSpec option) {
        CommandSpec command = option.command();
        OptionSpec ofRoot = command.parent() == null ? null : command.root().findOption(option.longestName());
        return ofRoot != null && Arrays.equals(ofRoot.description(), option.description());
    }

    @Override
    public String optionListExcludingGroups(List<OptionSpec> options, Layout layout, Comparator<OptionSpec> order,
            IParamLabelRenderer labels) {
        return super.optionListExcludingGroups(own(options), layout, order, labels);
    }

    @Override
    public String optionList() {
        List<OptionSpec> shared = commandSpec().options().stream().filter(option -> isShared(option) && !option.hidden()).toList();
        return super.optionList() + (shared.isEmpty()
                ? ""
                : createHeading("%nShared options:%n")
                        + super.optionListExcludingGroups(shared, createDefaultLayout(), createDefaultOptionSort(),
                                parameterLabelRenderer()));
    }

    @Override
    protected Ansi.Text createDetailedSynopsisOptionsText(Collection<ArgSpec> done, List<OptionSpec> options, Comparator<OptionSpec> order,
            boolean joinsFlags) {
        Ansi.Text own = super.createDetailedSynopsisOptionsText(done, own(options), order, joinsFlags);
        return commandSpec().parent() == null ? own : own.concat(" [SHARED OPTIONS]");
    }

    private static List<OptionSpec> own(List<OptionSpec> options) {
        return options.stream().filter(option -> !isShared(option)).toList();
    }
}
