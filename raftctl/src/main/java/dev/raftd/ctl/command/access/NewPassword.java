package dev.raftd.ctl.command.access;

import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.PasswordPrompt;
import dev.raftd.ctl.session.Session;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that say where `user add` and `user passwd` get the password.
final class NewPassword {
    @Option(names = "--new-user-password", paramLabel = "PASSWORD", description = "The new password. Other users of this machine can see it.")
    private @Nullable String given;

    @Option(names = "--interactive", fallbackValue = "true", //
            description = "With --interactive=false, read the password from the first line of standard input.")
    private @Nullable Boolean interactive;

    boolean isGiven() {
        return given != null;
    }

    String read(Session session, String user) throws CommandException {
        if (given != null) {
            return requireNotEmpty(given);
        }
        if (interactive != null && !interactive) {
            return requireNotEmpty(firstLine(session.in()));
        }
        String name = Printable.line(user);
        String alternative = "pass it on standard input with --interactive=false, or use --new-user-password";
        String password = requireNotEmpty(PasswordPrompt.ask(session, "Password of " + name + ": ", alternative));
        if (!password.equals(PasswordPrompt.ask(session, "Type password of " + name + " again for confirmation: ", alternative))) {
            throw CommandException.usage("usage", "the two passwords differ", "run the command again");
        }
        return password;
    }

    private static String firstLine(@Nullable InputStream in) throws CommandException {
        if (in == null) {
            throw CommandException.usage("usage", "a command in a shell cannot read standard input", "use --new-user-password");
        }
        try {
            return Objects.requireNonNullElse(TextInput.ofLines(in, "standard input").readLine(), "");
        } catch (IOException e) {
            throw new UncheckedIOException("standard input", e);
        }
    }

    /// An unset variable in a script must not create an account that is open to everyone.
    static String requireNotEmpty(String password) throws CommandException {
        if (password.isEmpty()) {
            throw CommandException.usage("usage", "the password is empty",
                    "choose a password; for a user that has only a certificate, use 'user add --no-password'");
        }
        return password;
    }
}
