package dev.raftd.ctl.session;

import dev.raftd.api.Bytes;
import dev.raftd.text.InvalidTextException;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// Reads a value from an argument, standard input or a file.
///
/// @param in standard input, or null if the raftctl shell is reading its commands from it
public record ValueSource(@Nullable InputStream in) {
    /// The highest `--max-request-bytes` of a member.
    private static final int BYTES_MAX = 15 << 20;

    /// Consumes an input.
    public interface InputReader<T, E extends Exception> {
        /// @param name the name of the input in error messages
        T read(InputStream stream, String name) throws IOException, CommandException, E;
    }

    public Bytes of(@Nullable String argument, @Nullable Path file) throws CommandException {
        return read(argument, file, ValueSource::value);
    }

    /// Like [#of], for an input that is parsed while it is read.
    public <T, E extends Exception> T read(@Nullable String argument, @Nullable Path file, InputReader<T, E> reader)
            throws CommandException, E {
        if ((argument == null) == (file == null)) {
            throw CommandException.usage("usage", "pass the input either as an argument or with --file", "see --help");
        }
        boolean isInput = file == null ? "-".equals(argument) : FileArgument.isInput(file);
        String name = isInput ? "standard input" : file == null ? "the argument" : file.toString();
        try {
            if (isInput) {
                return reader.read(standardInput(), name);
            }
            try (InputStream stream = file == null
                    ? new ByteArrayInputStream(String.valueOf(argument).getBytes(StandardCharsets.UTF_8))
                    : Files.newInputStream(file)) {
                return reader.read(stream, name);
            }
        } catch (InvalidTextException e) {
            throw CommandException.of(e);
        } catch (IOException e) {
            throw unreadable(name, e);
        }
    }

    /// For a VALUE that is the last parameter. After `--`, it is text even if it is `-`.
    public Bytes ofLast(CommandSpec spec, @Nullable String argument, @Nullable Path file) throws CommandException {
        return argument != null && file == null && CommandSeparator.wordsAfter(spec) > 0 ? Bytes.utf8(argument) : of(argument, file);
    }

    private InputStream standardInput() throws CommandException {
        if (in == null) {
            throw CommandException.usage("usage", "commands in a shell cannot read standard input",
                    "use --file, or run the command outside the shell");
        }
        return in;
    }

    private static Bytes value(InputStream stream, String name) throws IOException, CommandException {
        byte[] bytes = stream.readNBytes(BYTES_MAX + 1);
        if (bytes.length > BYTES_MAX) {
            throw CommandException.usage("value_too_large", name + " is larger than 15 MiB, which no member accepts",
                    "check the input, or split the value");
        }
        return Bytes.of(bytes);
    }

    private static CommandException unreadable(String name, IOException e) {
        boolean absent = e instanceof NoSuchFileException || e instanceof FileNotFoundException;
        String reason = absent ? "it does not exist" : String.valueOf(e.getMessage());
        return CommandException.usage("unreadable", "cannot read " + name + ": " + reason, "check the path and its permissions");
    }
}
