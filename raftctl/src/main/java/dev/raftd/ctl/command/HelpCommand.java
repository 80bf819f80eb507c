package dev.raftd.ctl.command;

import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "help", description = "Shows help for raftctl or one of its commands.")
final class HelpCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Parameters(arity = "0..*", paramLabel = "COMMAND", description = "Name of the command, followed by its subcommand.")
    private List<String> names = List.of();

    HelpCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() {
        CommandLine command = spec.root().commandLine();
        for (String name : names) {
            CommandLine subcommand = command.getSubcommands().get(name);
            if (subcommand == null) {
                throw new ParameterException(spec.commandLine(), "unknown command '" + name + "'");
            }
            command = subcommand;
        }
        if (names.isEmpty() && invocation.session().isShell() && invocation.session().isTerminal()) {
            // the other sections are about starting raftctl, and would push the commands off the screen
            command.setHelpSectionKeys(List.of(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING,
                    UsageMessageSpec.SECTION_KEY_OPTION_LIST));
            command.setUsageHelpWidth(Math.max(command.getUsageHelpWidth(), invocation.out().columns(0)));
        }
        command.usage(invocation.out().stream());
        return ExitCode.OK;
    }
}
