package dev.raftd.ctl.session;

import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.StandardOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// An argument that names a file. `-` means standard input or output, and is an error where a command cannot use them.
public final class FileArgument {
    /// For an argument that must be a real path.
    public static final class PathOnly implements ITypeConverter<Path> {
        @Override
        public Path convert(String text) {
            if (text.equals("-")) {
                throw new TypeConversionException("it cannot be standard input or output; pass a path, or ./- for a file named -");
            }
            return Path.of(text);
        }
    }

    private FileArgument() {}

    public static boolean isInput(Path file) {
        return file.toString().equals("-");
    }

    /// Includes `/dev/stdout`, because renaming a finished file to it would replace the link.
    public static boolean isOutput(Path file) {
        return file.toString().equals("-") || file.toString().equals("/dev/stdout");
    }

    public static InputStream open(Session session, Path file) throws CommandException, IOException {
        if (!isInput(file)) {
            return Files.newInputStream(file);
        }
        InputStream in = session.in();
        if (in == null) {
            throw CommandException.usage("usage", "commands in a shell cannot read standard input", "pass a file");
        }
        return in;
    }

    /// Standard output for the content of a binary file. Unlike for text, a reader that exits early is an error.
    public static OutputStream binaryOutput(Session session) throws CommandException {
        if (session.isShell()) {
            throw CommandException.usage("usage", "commands in a shell cannot write a file to standard output", "pass a file");
        }
        if (session.isTerminal() || StandardOutput.isTerminal()) {
            throw CommandException.usage("usage", "standard output is a terminal, which would damage the binary data",
                    "redirect it with '> FILE', and run 'kubectl exec', 'docker' or 'ssh' without -t");
        }
        LineOutput out = session.out();
        return new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                write(new byte[]{(byte) b});
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                out.stream().write(bytes, offset, length);
                if (out.isBroken()) {
                    throw new IOException("standard output is closed or full, so the copy is incomplete");
                }
            }
        };
    }
}
