package dev.raftd.ctl.kv;

import dev.raftd.ctl.client.service.KeyTransaction;
import dev.raftd.ctl.kv.TxnReader.LineParser;
import dev.raftd.ctl.output.Excerpt;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Session;
import dev.raftd.ctl.shell.Interrupts.Registration;
import dev.raftd.ctl.txn.ConditionParser;
import dev.raftd.ctl.txn.OperationParser;
import dev.raftd.ctl.txn.TxnScanner;
import dev.raftd.ctl.txn.TxnSyntaxException;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Asks the user at a terminal for the parts of a transaction. After a syntax error, the user can retype the line.
///
/// Pasted text continues after an error without the user's help. A transaction must never run without a rejected condition by
/// accident, so it is sent only after a confirmation or Ctrl-D.
public final class TxnPrompter {
    private final Session session;
    private final @Nullable TextInput pasted;
    private boolean atEnd;
    private boolean lastWasPasted;
    private boolean hasRejectedLine;
    private boolean hasUncorrectedLine;

    /// @param pasted lines that the shell received together with the command
    public TxnPrompter(Session session, @Nullable TextInput pasted) {
        this.session = session;
        this.pasted = pasted;
    }

    public KeyTransaction ask() throws CommandException, IOException {
        KeyTransaction typed;
        try (Registration _ = session.interruptible()) {
            typed = new KeyTransaction(
                    part("conditions, such as value(\"KEY\") = \"VALUE\" or version(\"KEY\") > \"0\":", ConditionParser::parse),
                    part("operations if all conditions hold (get, put, del):", OperationParser::parse),
                    part("operations otherwise (get, put, del):", OperationParser::parse));
        } catch (InterruptedIOException e) {
            throw cancelled();
        }
        if (Thread.interrupted()) {
            throw cancelled();
        }
        if (hasUncorrectedLine || (hasRejectedLine && !atEnd && !session.confirm("send the transaction without the rejected lines?"))) {
            throw CommandException.usage("malformed_transaction", "a line was rejected, so the transaction was not sent",
                    "run the command again");
        }
        return typed;
    }

    private static CommandException cancelled() {
        return new CommandException(ExitCode.INTERRUPTED, "interrupted", "the transaction was not sent", "run the command again");
    }

    private <T> List<T> part(String question, LineParser<T> parser) throws IOException {
        List<T> part = new ArrayList<>();
        if (atEnd) {
            return part;
        }
        session.err().line(question);
        boolean lastWasRejected = false;
        for (String line = next(); !TxnScanner.isBlank(line); line = next()) {
            try {
                part.add(parser.parse(line));
                lastWasRejected = false;
            } catch (TxnSyntaxException e) {
                session.err().message(Printable.line(Excerpt.ofUsage(e.getMessage() + "; type it again")));
                lastWasRejected = true;
                hasRejectedLine = true;
                hasUncorrectedLine |= lastWasPasted;
            }
        }
        hasUncorrectedLine |= lastWasRejected;
        return part;
    }

    private String next() throws IOException {
        String line = pasted == null ? null : pasted.readLine();
        lastWasPasted = line != null;
        line = line == null ? session.readLine() : line;
        atEnd = line == null;
        return line == null ? "" : line;
    }
}
