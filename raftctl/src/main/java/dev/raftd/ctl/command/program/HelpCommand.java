package dev.raftd.ctl.command.program;

import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine;

@Command(name = "help", description = "Shows help for raftctl or one of its commands.")
public final class HelpCommand implements Callable<Integer> {
    private static final String FIRST_STEPS = """
            put KEY VALUE        Writes a key.
            get KEY              Reads a key.
            status               Shows who leads, and who lags.
            why                  Explains what is wrong, and what to do next.
            """;

    private final Invocation invocation;
    private final Consumer<LineOutput> groups;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Parameters(arity = "0..*", paramLabel = "COMMAND", description = "Name of the command, followed by its subcommand. On a terminal, the default is one screen of names; "
            + "'all' describes every command.")
    private List<String> names = List.of();

    /// @param groups prints the names of all commands by group
    public HelpCommand(Invocation invocation, Consumer<LineOutput> groups) {
        this.invocation = invocation;
        this.groups = groups;
    }

    @Override
    public Integer call() {
        if (names.isEmpty() && invocation.session().isTerminal()) {
            printOverview(invocation.out());
            return ExitCode.OK;
        }
        List<String> path = names.equals(List.of("all")) ? List.of() : names;
        CommandLine command = spec.root().commandLine();
        for (String name : path) {
            CommandLine subcommand = command.getSubcommands().get(name);
            if (subcommand == null) {
                throw new ParameterException(spec.commandLine(), "unknown command '" + name + "'");
            }
            command = subcommand;
        }
        if (path.isEmpty() && invocation.session().isShell() && invocation.session().isTerminal()) {
            // the other sections are about starting raftctl, and would push the commands off the screen
            command.setHelpSectionKeys(List.of(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING,
                    UsageMessageSpec.SECTION_KEY_OPTION_LIST));
            command.setUsageHelpWidth(Math.max(command.getUsageHelpWidth(), invocation.out().columns(0)));
        }
        command.usage(invocation.out().stream());
        return ExitCode.OK;
    }

    /// Fits 80 columns and 24 rows, together with the prompts before and after it.
    private void printOverview(LineOutput out) {
        out.line(FIRST_STEPS);
        groups.accept(out);
        out.line("");
        out.line("Only the shell of 'raftctl dev' can break the cluster.");
        out.line("'help COMMAND' explains one command; 'help all' describes all, and the options.");
    }
}
