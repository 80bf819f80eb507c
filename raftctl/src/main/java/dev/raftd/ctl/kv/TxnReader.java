package dev.raftd.ctl.kv;

import dev.raftd.ctl.client.service.KeyTransaction;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.txn.ConditionParser;
import dev.raftd.ctl.txn.OperationParser;
import dev.raftd.ctl.txn.TxnScanner;
import dev.raftd.ctl.txn.TxnSyntaxException;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Reads a transaction from a file or script: the conditions, the operations to run if they all hold, and the operations to run
/// otherwise. An empty line or the end of the input ends each part.
public final class TxnReader {
    /// Parses a line of one part.
    @FunctionalInterface
    interface LineParser<T> {
        T parse(String line) throws TxnSyntaxException;
    }

    private final TextInput input;
    private boolean isEmpty = true;

    public TxnReader(TextInput input) {
        this.input = input;
    }

    /// Reads no further than the end of the third part.
    public KeyTransaction read() throws CommandException, IOException {
        KeyTransaction transaction = new KeyTransaction(part(ConditionParser::parse), part(OperationParser::parse),
                part(OperationParser::parse));
        if (isEmpty) {
            throw CommandException.usage("malformed_transaction", "the input ends before the transaction", "see 'raftctl txn --help'");
        }
        return transaction;
    }

    /// Reads an input that contains nothing but the transaction.
    public KeyTransaction readAll() throws CommandException, IOException {
        KeyTransaction transaction = read();
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            if (!TxnScanner.isBlank(line)) {
                throw malformed("'" + line.strip() + "' comes after the third part",
                        "each empty line ends a part, so remove the extra ones");
            }
        }
        return transaction;
    }

    private <T> List<T> part(LineParser<T> parser) throws CommandException, IOException {
        List<T> part = new ArrayList<>();
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            isEmpty = false;
            if (TxnScanner.isBlank(line)) {
                break;
            }
            try {
                part.add(parser.parse(line));
            } catch (TxnSyntaxException e) {
                throw malformed(String.valueOf(e.getMessage()), "see 'raftctl txn --help'");
            }
        }
        return part;
    }

    private CommandException malformed(String problem, String next) {
        return CommandException.usage("malformed_transaction", "line " + input.getLineNumber() + ": " + problem, next);
    }
}
