package dev.raftd.ctl.command;

import dev.raftd.api.Bytes;
import dev.raftd.api.TxnRequest.TxnCondition;
import dev.raftd.api.TxnRequest.TxnOperation;
import dev.raftd.api.TxnRequest;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.shell.Interrupts.Registration;
import dev.raftd.ctl.shell.ShellWords;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads a transaction in the syntax of `etcdctl txn`: the conditions, the operations to run if they all hold, and the operations to run
/// otherwise. An empty line ends each part.
final class TxnParser {
    private static final Pattern CONDITION = Pattern
            .compile(
                    "\\s*([a-z]+)\\s*\\(\\s*(\"(?:[^\"\\\\]|\\\\.)*\"|[^\")]+)\\s*\\)\\s*(=|!=|<|>)"
                            + "\\s*(\"(?:[^\"\\\\]|\\\\.)*\"|[^\"\\s]\\S*)\\s*");

    /// A line that is neither a condition nor an operation.
    private static final class TxnSyntaxException extends Exception {
        private static final long serialVersionUID = 1L;

        TxnSyntaxException(String message) {
            super(message);
        }
    }

    @FunctionalInterface
    private interface LineParser<T> {
        T parse(String line) throws TxnSyntaxException;
    }

    private TxnParser() {}

    /// Prompts for each part. After a syntax error, the user can retype the line.
    static TxnRequest ask(Session session) throws CommandException {
        try (Registration _ = session.interruptible()) {
            Prompter prompter = new Prompter(session);
            TxnRequest typed = new TxnRequest(
                    prompter.part("conditions, such as value(\"KEY\") = \"VALUE\" or version(\"KEY\") > \"0\":", TxnParser::condition),
                    prompter.part("operations if all conditions hold (get, put, del):", TxnParser::operation),
                    prompter.part("operations otherwise (get, put, del):", TxnParser::operation));
            if (Thread.interrupted()) {
                throw cancelled();
            }
            return typed;
        }
    }

    private static CommandException cancelled() {
        return new CommandException(ExitCode.INTERRUPTED, "interrupted", "the transaction was not sent", "run the command again");
    }

    /// Reads the lines that the user types. After the end of the input, the remaining parts are empty.
    private static final class Prompter {
        private final Session session;
        private boolean atEnd;

        Prompter(Session session) {
            this.session = session;
        }

        <T> List<T> part(String question, LineParser<T> parser) throws CommandException {
            List<T> part = new ArrayList<>();
            if (atEnd) {
                return part;
            }
            session.err().line(question);
            for (String line = next(); !line.isBlank(); line = next()) {
                try {
                    part.add(parser.parse(line));
                } catch (TxnSyntaxException e) {
                    session.err().line(Printable.line(e.getMessage() + "; type it again, or an empty line to continue"));
                }
            }
            return part;
        }

        private String next() throws CommandException {
            try {
                String line = session.readLine();
                atEnd = line == null;
                return line == null ? "" : line;
            } catch (InterruptedIOException e) {
                throw cancelled();
            } catch (IOException e) {
                throw new CommandException(ExitCode.IO_ERROR, "io", "cannot read from the terminal: " + e.getMessage(), "use --file");
            }
        }
    }

    static TxnRequest read(String text) throws CommandException {
        int[] lineNumber = {0};
        Iterator<String> lines = text.lines().iterator();
        TxnRequest request = new TxnRequest(part(lines, lineNumber, TxnParser::condition), part(lines, lineNumber, TxnParser::operation),
                part(lines, lineNumber, TxnParser::operation));
        while (lines.hasNext()) {
            String line = lines.next();
            lineNumber[0]++;
            if (!line.isBlank()) {
                throw CommandException.usage("malformed_transaction",
                        "line " + lineNumber[0] + ": '" + line.strip() + "' comes after the third part",
                        "each empty line ends a part, so remove the extra ones");
            }
        }
        return request;
    }

    private static <T> List<T> part(Iterator<String> lines, int[] lineNumber, LineParser<T> parser) throws CommandException {
        List<T> part = new ArrayList<>();
        while (lines.hasNext()) {
            String line = lines.next();
            lineNumber[0]++;
            if (line.isBlank()) {
                return part;
            }
            try {
                part.add(parser.parse(line));
            } catch (TxnSyntaxException e) {
                throw CommandException.usage("malformed_transaction", "line " + lineNumber[0] + ": " + e.getMessage(),
                        "see 'raftctl txn --help'");
            }
        }
        return part;
    }

    private static TxnCondition condition(String line) throws TxnSyntaxException {
        Matcher parts = CONDITION.matcher(line);
        if (!parts.matches()) {
            throw new TxnSyntaxException("'" + line.strip() + "' is not a condition such as value(\"KEY\") = \"VALUE\"");
        }
        Bytes key = Bytes.utf8(unquoted(parts.group(2)));
        String relation = parts.group(3);
        String operand = unquoted(parts.group(4));
        return switch (parts.group(1)) {
            case "value", "val" -> new TxnCondition(key, null, null, null, null, null, Bytes.utf8(operand), relation);
            case "version", "ver" -> new TxnCondition(key, null, null, null, number(operand), null, null, relation);
            case "create", "c" -> new TxnCondition(key, null, null, number(operand), null, null, null, relation);
            case "mod", "m" -> new TxnCondition(key, null, number(operand), null, null, null, null, relation);
            case "lease" -> new TxnCondition(key, null, null, null, null, operand, null, relation);
            default -> throw new TxnSyntaxException(
                    "'" + parts.group(1) + "' cannot be compared; use value, version, create, mod or lease");
        };
    }

    private static String unquoted(String text) {
        return text.startsWith("\"") ? text.substring(1, text.length() - 1).replaceAll("\\\\(.)", "$1") : text.strip();
    }

    private static long number(String text) throws TxnSyntaxException {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new TxnSyntaxException("'" + text + "' is not a number");
        }
    }

    private static TxnOperation operation(String line) throws TxnSyntaxException {
        ShellWords parsed = ShellWords.of(line);
        if (parsed.unclosed() != null) {
            throw new TxnSyntaxException("'" + line.strip() + "' has an unclosed quote or ends with a backslash");
        }
        List<String> words = new ArrayList<>(parsed.texts());
        boolean prefix = words.remove("--prefix");
        String lease = removeLeaseOption(words);
        String command = words.isEmpty() ? "" : words.removeFirst();
        if (command.equals("put") && words.size() == 2 && !prefix) {
            return TxnOperation.put(Bytes.utf8(words.get(0)), Bytes.utf8(words.get(1)), lease);
        }
        if (lease == null && words.size() == 1) {
            Bytes key = Bytes.utf8(words.getFirst());
            if (command.equals("get")) {
                return TxnOperation.get(key, prefix);
            }
            if (command.equals("del")) {
                return TxnOperation.delete(key, prefix);
            }
        }
        throw new TxnSyntaxException(
                "'" + line.strip() + "' is not an operation; use put KEY VALUE [--lease ID], get KEY [--prefix], del KEY [--prefix]");
    }

    /// Removes `--lease ID` or `--lease=ID` from the words and returns the id.
    private static @Nullable String removeLeaseOption(List<String> words) throws TxnSyntaxException {
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            if (word.startsWith("--lease=")) {
                words.remove(i);
                return word.substring("--lease=".length());
            }
            if (word.equals("--lease")) {
                if (i + 1 == words.size()) {
                    throw new TxnSyntaxException("--lease needs a lease id");
                }
                words.remove(i);
                return words.remove(i);
            }
        }
        return null;
    }
}
