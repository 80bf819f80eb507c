package dev.raftd.ctl.session;

import dev.raftd.api.Bytes;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// Reads a value from an argument, standard input or a file.
///
/// @param in standard input, or null if the raftctl shell is reading its commands from it
public record ValueSource(@Nullable InputStream in) {
    /// Stops an endless stream from exhausting memory. No member accepts a value this large.
    private static final int BYTES_MAX = 64 << 20;

    public Bytes of(@Nullable String argument, @Nullable Path file) throws CommandException {
        if ((argument == null) == (file == null)) {
            throw CommandException.usage("usage", "pass the input either as an argument or with --file", "see --help");
        }
        if (file != null) {
            return FileArgument.isInput(file) ? ofInput() : ofFile(file);
        }
        return "-".equals(argument) ? ofInput() : Bytes.utf8(argument);
    }

    /// For a VALUE that is the last parameter. After `--`, it is text even if it is `-`.
    public Bytes ofLast(CommandSpec spec, @Nullable String argument, @Nullable Path file) throws CommandException {
        return argument != null && file == null && CommandSeparator.wordsAfter(spec) > 0 ? Bytes.utf8(argument) : of(argument, file);
    }

    private Bytes ofInput() throws CommandException {
        if (in == null) {
            throw CommandException.usage("usage", "commands in a shell cannot read standard input",
                    "use --file, or run the command outside the shell");
        }
        try {
            return read(in, "standard input");
        } catch (IOException e) {
            throw unreadable("standard input", e);
        }
    }

    private static Bytes ofFile(Path file) throws CommandException {
        try (InputStream stream = Files.newInputStream(file)) {
            return read(stream, file.toString());
        } catch (IOException e) {
            throw unreadable(file.toString(), e);
        }
    }

    private static Bytes read(InputStream stream, String name) throws IOException, CommandException {
        byte[] bytes = stream.readNBytes(BYTES_MAX + 1);
        if (bytes.length > BYTES_MAX) {
            throw CommandException.usage("value_too_large", name + " is larger than " + BYTES_MAX + " bytes", "use a smaller value");
        }
        return Bytes.of(bytes);
    }

    private static CommandException unreadable(String name, IOException e) {
        boolean absent = e instanceof NoSuchFileException || e instanceof FileNotFoundException;
        String reason = absent ? "it does not exist" : String.valueOf(e.getMessage());
        return CommandException.usage("unreadable", "cannot read " + name + ": " + reason, "check the path and its permissions");
    }
}
