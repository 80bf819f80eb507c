package dev.raftd.ctl.kv;

import dev.raftd.api.ErrorCode;
import dev.raftd.ctl.client.service.KeyTransaction;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.txn.ConditionParser;
import dev.raftd.ctl.txn.OperationParser;
import dev.raftd.ctl.txn.TxnScanner;
import dev.raftd.ctl.txn.TxnSyntaxException;
import dev.raftd.text.TextInput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads a transaction from a file or script: the conditions, the operations to run if they all hold, and the operations to run
/// otherwise. An empty line or the end of the input ends each part.
public final class TxnReader {
    /// Parses a line of one part.
    @FunctionalInterface
    interface LineParser<T> {
        T parse(String line) throws TxnSyntaxException;
    }

    private static final int LEADING_SPACES_MAX = 8192;

    private final TextInput input;
    private boolean isEmpty = true;
    private long sizeBytes;

    public TxnReader(TextInput input) {
        this.input = input;
    }

    /// Reads the whole input if it is JSON. Otherwise, reads nothing and returns null.
    public byte @Nullable [] readJson() throws CommandException, IOException {
        input.mark(2 * LEADING_SPACES_MAX + 2);
        int first = input.read();
        for (int i = 0; i < LEADING_SPACES_MAX && Character.isWhitespace(first); i++) {
            first = input.read();
        }
        input.reset();
        if (first != '{') {
            return null;
        }
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            byte[] bytes = (json.size() == 0 ? line : "\n" + line).getBytes(StandardCharsets.UTF_8);
            count(Math.max(1, bytes.length));
            json.writeBytes(bytes);
        }
        return json.toByteArray();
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
        for (String line = nextLine(); line != null; line = nextLine()) {
            if (!TxnScanner.isBlank(line)) {
                throw malformed("'" + line.strip() + "' comes after the third part",
                        "each empty line ends a part, so remove the extra ones");
            }
        }
        return transaction;
    }

    private <T> List<T> part(LineParser<T> parser) throws CommandException, IOException {
        List<T> part = new ArrayList<>();
        for (String line = nextLine(); line != null; line = nextLine()) {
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

    private @Nullable String nextLine() throws CommandException, IOException {
        String line = input.readLine();
        if (line != null) {
            count(Math.max(1 + line.length() / 6, line.chars().map(c -> TextInput.bytesMin((char) c)).sum()));
        }
        return line;
    }

    private void count(int bytes) throws CommandException {
        sizeBytes += bytes;
        if (sizeBytes > TextInput.REQUEST_BYTES_MAX) {
            throw CommandException.usage(ErrorCode.BODY_TOO_LARGE.toString(),
                    "line " + input.getLineNumber() + ": the transaction is larger than any that a member accepts",
                    "check the input, or split the transaction");
        }
    }

    private CommandException malformed(String problem, String next) {
        return CommandException.usage("malformed_transaction", "line " + input.getLineNumber() + ": " + problem, next);
    }
}
