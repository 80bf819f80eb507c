package dev.raftd.ctl.command;

import dev.raftd.text.InvalidTextException;

/// A command failed for a reason other than a failed request, such as wrong usage or an unreadable file.
final class CommandException extends Exception {
    private static final long serialVersionUID = 1L;

    private final int exitCode;
    private final String code;
    private final String next;

    /// @param sentence what went wrong
    /// @param next     what the user can do about it
    CommandException(int exitCode, String code, String sentence, String next) {
        super(sentence);
        this.exitCode = exitCode;
        this.code = code;
        this.next = next;
    }

    static CommandException usage(String code, String sentence, String next) {
        return new CommandException(ExitCode.USAGE, code, sentence, next);
    }

    /// The command has printed only a part of its result.
    static CommandException incomplete(String sentence, String next) {
        return new CommandException(ExitCode.INCOMPLETE, "incomplete", sentence, next);
    }

    static CommandException of(InvalidTextException e) {
        return usage("invalid_text", String.valueOf(e.getMessage()), "then run the command again");
    }

    int exitCode() {
        return exitCode;
    }

    String code() {
        return code;
    }

    String sentence() {
        return String.valueOf(getMessage());
    }

    String next() {
        return next;
    }
}
