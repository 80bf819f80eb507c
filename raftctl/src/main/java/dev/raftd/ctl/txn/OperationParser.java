package dev.raftd.ctl.txn;

import dev.raftd.api.Bytes;
import dev.raftd.ctl.client.service.KeySpan;
import dev.raftd.ctl.client.service.KvOperation.DeleteKeys;
import dev.raftd.ctl.client.service.KvOperation.GetKeys;
import dev.raftd.ctl.client.service.KvOperation.KeyDetail;
import dev.raftd.ctl.client.service.KvOperation.KeyOrder;
import dev.raftd.ctl.client.service.KvOperation.PutKey;
import dev.raftd.ctl.client.service.KvOperation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Parses an operation such as `put key "a value" --lease 1a`.
///
/// A quote is special only at the start of a word, so `{"a":1}` and `it's` are literal words.
public final class OperationParser {
    private static final Map<String, Set<String>> OPTIONS = Map.of(
            "put", Set.of("--lease", "--prev-kv", "--ignore-value", "--ignore-lease"),
            "get", Set.of("--prefix", "--from-key", "--rev", "--limit", "--consistency", "--order", "--sort-by", "--keys-only",
                    "--count-only", "--print-value-only"),
            "del", Set.of("--prefix", "--from-key", "--prev-kv", "--range"));
    private static final Set<String> OPTIONS_WITH_VALUE = Set.of("--lease", "--rev", "--limit", "--consistency", "--order", "--sort-by");

    private record TxnWord(Bytes bytes, boolean quoted) {
        String text() {
            return bytes.toString();
        }

        boolean isUnquotedAndStartsWith(String prefix) {
            return !quoted && text().startsWith(prefix);
        }

        /// Whether a shell would read the next space as part of this word.
        boolean opensQuote() {
            return !quoted && (text().chars().filter(c -> c == '"').count() % 2 == 1
                    || text().chars().filter(c -> c == '\'').count() % 2 == 1);
        }
    }

    private final TxnScanner line;
    private final List<TxnWord> arguments = new ArrayList<>();
    private final Map<String, String> options = new HashMap<>();

    private OperationParser(String text) {
        line = new TxnScanner(text);
    }

    public static KvOperation parse(String text) throws TxnSyntaxException {
        OperationParser parser = new OperationParser(text);
        try {
            return parser.operation();
        } catch (IllegalArgumentException e) {
            throw parser.line.error("is invalid: " + e.getMessage());
        }
    }

    private KvOperation operation() throws TxnSyntaxException {
        String command = word().text();
        Set<String> known = OPTIONS.get(command);
        if (known == null) {
            throw line.error("is not an operation; use put KEY VALUE, get KEY [END] or del KEY [END]");
        }
        readWords(command, known);
        if (arguments.isEmpty()) {
            throw line.error("has no key");
        }
        if (arguments.size() > 2 || (arguments.size() == 2 && arguments.stream().allMatch(TxnWord::opensQuote))) {
            throw line.error("has too many words; put quotes around a whole key or value that contains spaces");
        }
        return switch (command) {
            case "put" -> put();
            case "get" -> new GetKeys(keys(), number("--rev"), number("--limit"), KvOperation.isSerializable(options.get("--consistency")),
                    KeyDetail.of(flag("--keys-only"), flag("--print-value-only"), flag("--count-only")),
                    KeyOrder.of(options.get("--sort-by"), options.get("--order")));
            default -> new DeleteKeys(keys(), flag("--prev-kv"));
        };
    }

    private void readWords(String command, Set<String> known) throws TxnSyntaxException {
        boolean acceptsOptions = true;
        while (!line.atEnd()) {
            if (line.peek() == '#' && isComplete()) {
                skipComment(known);
                return;
            }
            TxnWord word = word();
            String name = word.text().split("=", 2)[0];
            if (acceptsOptions && word.text().equals("--")) {
                acceptsOptions = false;
            } else if (acceptsOptions && known.contains(name)) {
                options.put(name, optionValue(name, word.text()));
            } else if (acceptsOptions && word.isUnquotedAndStartsWith(command.equals("put") || arguments.isEmpty() ? "--" : "-")) {
                throw line.error("has the unknown option " + name + "; put -- before a key or value that starts with a hyphen");
            } else {
                arguments.add(word);
            }
        }
    }

    /// Whether the operation cannot take another argument.
    private boolean isComplete() {
        return arguments.size() == 2 || (arguments.size() == 1 && (flag("--prefix") || flag("--from-key")));
    }

    /// etcdctl has no comments. It ignores surplus words, but applies the options among them.
    private void skipComment(Set<String> known) throws TxnSyntaxException {
        String comment = line.takeWhile(_ -> true);
        if (known.stream().anyMatch(comment::contains)) {
            throw line.error("has an option in its comment; remove the comment");
        }
    }

    private TxnWord word() throws TxnSyntaxException {
        boolean quoted = line.peek() == '"' || line.peek() == '\'';
        TxnWord word = new TxnWord(quoted ? line.quoted() : Bytes.utf8(line.takeWhile(c -> !TxnScanner.isSpace(c))), quoted);
        if (!line.atEnd() && !TxnScanner.isSpace(line.peek())) {
            throw line.error("has text directly after a closing quote; put quotes around the whole key or value");
        }
        if (!quoted && word.text().endsWith("\\")) {
            throw line.error("has a backslash at the end of a word, where it escapes nothing; put the word in single quotes");
        }
        line.skipSpaces();
        return word;
    }

    private String optionValue(String name, String word) throws TxnSyntaxException {
        if (word.length() > name.length()) {
            return word.substring(name.length() + 1).replaceFirst("^([\"'])(.*)\\1$", "$2");
        }
        if (!OPTIONS_WITH_VALUE.contains(name)) {
            return "true";
        }
        if (line.atEnd()) {
            throw line.error("has no value for " + name);
        }
        return word().text();
    }

    private PutKey put() throws TxnSyntaxException {
        boolean ignoreValue = flag("--ignore-value");
        if (ignoreValue != (arguments.size() == 1)) {
            throw line.error(ignoreValue ? "has both a value and --ignore-value" : "has no value; write an empty one as \"\"");
        }
        Bytes key = arguments.getFirst().bytes();
        if (key.isEmpty()) {
            throw line.error("has an empty key");
        }
        return new PutKey(key, ignoreValue ? Bytes.EMPTY : arguments.getLast().bytes(),
                KvOperation.leaseId(options.getOrDefault("--lease", "0")), flag("--prev-kv"), ignoreValue, flag("--ignore-lease"));
    }

    private KeySpan keys() throws TxnSyntaxException {
        Bytes key = arguments.getFirst().bytes();
        TxnWord end = arguments.size() == 2 ? arguments.getLast() : null;
        if (end != null && end.isUnquotedAndStartsWith("#")) {
            throw line.error("is ambiguous: " + end.text() + " may be a comment or the end of a range; remove it, or quote it");
        }
        if (end != null && key.isEmpty()) {
            throw line.error("has an empty key");
        }
        return KeySpan.of(key, end == null ? Bytes.EMPTY : end.bytes(), flag("--prefix"), flag("--from-key"));
    }

    private boolean flag(String name) {
        String value = options.getOrDefault(name, "false");
        return switch (value) {
            case "1", "t", "T", "true", "True", "TRUE" -> true;
            case "0", "f", "F", "false", "False", "FALSE" -> false;
            default -> throw new IllegalArgumentException(name + " is '" + value + "'; use true or false");
        };
    }

    /// As in etcd, a negative number means the same as 0.
    private long number(String name) {
        String value = options.get(name);
        try {
            return value == null ? 0 : Math.max(0, Long.decode(value));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(name + " is '" + value + "', which is not a number", e);
        }
    }
}
