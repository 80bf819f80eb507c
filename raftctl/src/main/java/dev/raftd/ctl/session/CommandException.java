package dev.raftd.ctl.session;

import dev.raftd.text.InvalidTextException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;

/// A command failed for a reason other than a failed request, such as wrong usage or an unreadable file.
public final class CommandException extends Exception {
    private static final long serialVersionUID = 1L;

    private final int exitCode;
    private final String code;
    private final String next;

    /// @param sentence what went wrong
    /// @param next     what the user can do about it
    public CommandException(int exitCode, String code, String sentence, String next) {
        super(sentence);
        this.exitCode = exitCode;
        this.code = code;
        this.next = next;
    }

    public static CommandException usage(String code, String sentence, String next) {
        return new CommandException(ExitCode.USAGE, code, sentence, next);
    }

    /// The command has printed only a part of its result.
    public static CommandException incomplete(String sentence, String next) {
        return new CommandException(ExitCode.INCOMPLETE, "incomplete", sentence, next);
    }

    public static CommandException of(InvalidTextException e) {
        return usage("invalid_text", String.valueOf(e.getMessage()), "then run the command again");
    }

    public static CommandException io(String what, IOException e) {
        String reason = e instanceof NoSuchFileException ? "no such file" : String.valueOf(e.getMessage());
        return new CommandException(ExitCode.IO_ERROR, "io", what + ": " + reason,
                "check the path and the disk, or the program that reads the pipe");
    }

    public int exitCode() {
        return exitCode;
    }

    public String code() {
        return code;
    }

    public String sentence() {
        return String.valueOf(getMessage());
    }

    public String next() {
        return next;
    }
}
