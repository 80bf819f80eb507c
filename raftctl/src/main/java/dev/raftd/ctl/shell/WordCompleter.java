package dev.raftd.ctl.shell;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Completes commands and options from the command model, and keys and member ids from the cluster.
final class WordCompleter {
    private final Supplier<CommandSpec> commands;
    private final ClusterLookup lookup;
    private @Nullable CommandSpec root;

    WordCompleter(Supplier<CommandSpec> commands, ClusterLookup lookup) {
        this.commands = commands;
        this.lookup = lookup;
    }

    /// The position in the command model after parsing the words before the cursor.
    private record CompletionContext(CommandSpec command, int positionals, @Nullable OptionSpec optionAwaitingValue) {}

    Stream<String> candidates(List<String> before, String word) {
        CompletionContext context = walk(before.subList(PastedLine.indexOfProgram(before) + 1, before.size()));
        if (context.optionAwaitingValue != null) {
            return values(context.optionAwaitingValue, word);
        }
        if (word.startsWith("-")) {
            return context.command.options().stream().filter(o -> !o.hidden()).flatMap(o -> Stream.of(o.names()));
        }
        Stream<String> names = context.positionals == 0 ? names(context.command) : Stream.of();
        return Stream.concat(names, context.command.positionalParameters().stream().filter(p -> p.index().contains(context.positionals))
                .flatMap(p -> values(p, word)));
    }

    private static Stream<String> names(CommandSpec command) {
        boolean isRoot = command.parent() == null;
        Stream<String> names = command.subcommands().entrySet().stream()
                .filter(entry -> !entry.getValue().getCommandSpec().usageMessage().hidden()).map(Map.Entry::getKey);
        return Stream.concat(names, isRoot ? Stream.of("exit") : Stream.of());
    }

    private CompletionContext walk(List<String> before) {
        if (root == null) {
            root = commands.get();
        }
        CommandSpec command = root;
        int positionals = 0;
        OptionSpec open = null;
        for (String word : before) {
            Map<String, CommandLine> subcommands = command.subcommands();
            if (open != null) {
                open = null;
            } else if (word.startsWith("-") && command.findOption(word) instanceof OptionSpec option) {
                open = option.arity().max() > 0 ? option : null;
            } else if (positionals == 0 && subcommands.get(word) instanceof CommandLine subcommand) {
                command = subcommand.getCommandSpec();
            } else {
                positionals++;
            }
        }
        return new CompletionContext(command, positionals, open);
    }

    private Stream<String> values(ArgSpec argument, String word) {
        if (argument.type().isEnum()) {
            return Stream.of(argument.type().getEnumConstants()).map(Object::toString);
        }
        Iterable<String> known = argument.completionCandidates();
        if (known != null) {
            return StreamSupport.stream(known.spliterator(), false);
        }
        // for example the argument of 'help COMMAND'
        if (argument instanceof PositionalParamSpec && argument.paramLabel().equals("COMMAND")) {
            return names(root == null ? argument.command() : root);
        }
        return switch (argument.paramLabel()) {
            case "KEY", "PREFIX" -> lookup.keys(word).stream();
            case "USER" -> lookup.users().stream();
            case "ROLE" -> lookup.roles().stream();
            // lease ids have the same label, but are strings
            case "ID", "OLD" -> argument.type() == String.class ? Stream.of() : lookup.memberIds().stream();
            case "GROUPS" -> groups(word.replaceFirst("[^,|]*$", ""));
            default -> Stream.of();
        };
    }

    /// Continues the groups of a partition with each member that they do not name yet.
    private Stream<String> groups(String typed) {
        List<String> named = List.of(typed.split("[,|]"));
        return lookup.memberIds().stream().filter(id -> !named.contains(id)).map(id -> typed + id);
    }
}
