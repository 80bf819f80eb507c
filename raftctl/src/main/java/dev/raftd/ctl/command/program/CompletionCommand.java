package dev.raftd.ctl.command.program;

import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.Session;
import dev.raftd.ctl.shell.CommandRunner;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

@Command(name = "completion", description = {"Prints a completion script for bash or zsh.",
        "bash: source <(raftctl completion bash)",
        "zsh: raftctl completion zsh > DIR/_raftctl, where DIR is in $fpath"})
public final class CompletionCommand implements Callable<Integer> {
    private final Invocation invocation;
    private final Function<Session, CommandRunner> runners;

    enum ShellKind {
        BASH,
        ZSH;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Parameters(index = "0", paramLabel = "bash|zsh", description = "Shell that will use the script.")
    private ShellKind shell = ShellKind.BASH;

    /// @param runners creates the command tree for a session
    public CompletionCommand(Invocation invocation, Function<Session, CommandRunner> runners) {
        this.invocation = invocation;
        this.runners = runners;
    }

    @Override
    public Integer call() {
        Completion completion = new Completion(runners.apply(invocation.session()).commands());
        String script = switch (shell) {
            case BASH -> completion.bash();
            case ZSH -> completion.zsh();
        };
        invocation.out().line(script.stripTrailing());
        return ExitCode.OK;
    }

    /// Completion scripts, generated from a program's command model.
    public record Completion(CommandSpec program) {
        public String bash() {
            return AutoComplete.bash(program.name(), program.commandLine()).replace("\r\n", "\n");
        }

        /// The bash script, adapted to zsh's bash emulation. The emulation lacks `compopt`, and zsh does not expand aliases in autoloaded
        /// functions, so the script defines `compopt` as a function. zsh loads the script on the first completion request, and
        /// expects the script to handle that request too.
        public String zsh() {
            String name = program.name();
            return "#compdef " + name + "\n" + bash().stripTrailing().replace("alias compopt=complete", "function compopt() { : }")
                    + "\n\nif [ \"$funcstack[1]\" = \"_" + name
                    + "\" ]; then\n  _bash_complete -o default -F _complete_" + name + "\nfi\n";
        }
    }
}
