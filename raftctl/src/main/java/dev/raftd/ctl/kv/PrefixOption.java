package dev.raftd.ctl.kv;

import dev.raftd.api.Bytes;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The option `--prefix`, which every command spells in the same ways: `--prefix P`, `--prefix=P`, and etcdctl's `P --prefix`.
public final class PrefixOption {
    /// The value of `--prefix` as a switch. No argument of a process can contain a zero byte.
    private static final String SWITCH = "\0";

    @Option(names = "--prefix", arity = "0..1", paramLabel = "PREFIX", fallbackValue = SWITCH, //
            description = "Only the keys that start with PREFIX.")
    private @Nullable String value;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    /// Whether the option has the prefix as its value, so that the command's first argument is free for something else.
    ///
    /// @param mayBeKey whether that argument may be a key, as in etcdctl's `--prefix=true KEY`
    public boolean hasValue(boolean mayBeKey) {
        return value != null && !value.equals(SWITCH) && !(mayBeKey && (value.equals("true") || value.equals("false")));
    }

    /// For a command whose first argument is a key unless `--prefix` is given.
    ///
    /// @return null without `--prefix`; empty, for all keys, if neither the option nor the argument names a prefix
    public @Nullable String orKey(@Nullable String argument) throws CommandException {
        rejectMistypedOption();
        if (value == null || (argument != null && value.equals("false"))) {
            return null;
        }
        if (value.equals(SWITCH) || (argument != null && value.equals("true"))) {
            return argument == null ? "" : argument;
        }
        if (argument != null) {
            throw CommandException.usage("usage", "--prefix " + Printable.word(Bytes.utf8(value)) + " and the argument "
                    + Printable.word(Bytes.utf8(argument)) + " cannot be combined", "name one prefix");
        }
        return value;
    }

    /// For a command whose first argument is always a prefix. Empty means all keys.
    public String orArgument(@Nullable String argument) throws CommandException {
        String prefix = orKey(argument);
        return prefix != null ? prefix : argument != null ? argument : "";
    }

    /// For a command whose arguments are not keys.
    ///
    /// @return null without `--prefix`
    public @Nullable String alone() throws CommandException {
        rejectMistypedOption();
        if (SWITCH.equals(value)) {
            throw CommandException.usage("usage", "--prefix has no value", "write the prefix after it");
        }
        return value;
    }

    /// picocli takes an unknown option after `--prefix` for its value, which would select no key.
    private void rejectMistypedOption() throws CommandException {
        if (value != null && value.matches("--?[a-zA-Z].*")
                && !spec.commandLine().getParseResult().originalArgs().contains("--prefix=" + value)) {
            String word = Printable.word(Bytes.utf8(value));
            throw CommandException.usage("usage", "Unknown option: '" + word + "'", "if it is the prefix, write --prefix=" + word);
        }
    }
}
