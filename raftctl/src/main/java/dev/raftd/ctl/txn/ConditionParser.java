package dev.raftd.ctl.txn;

import dev.raftd.api.Bytes;
import dev.raftd.api.TxnRequest.TxnCondition;
import dev.raftd.ctl.client.service.KvOperation;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/// Parses a condition such as `value("key") = "text"`.
public final class ConditionParser {
    private static final Set<String> RELATIONS = Set.of("=", "!=", "<", ">");
    /// Without double quotes, it is unclear whether these characters are part of the key or value. Editors insert the typographic ones.
    private static final Pattern QUOTE_OR_BACKSLASH = Pattern.compile("['\"`\\\\\\p{Pi}\\p{Pf}‚„´]");

    private final TxnScanner line;

    private ConditionParser(String text) {
        line = new TxnScanner(text);
    }

    public static TxnCondition parse(String text) throws TxnSyntaxException {
        return new ConditionParser(text).condition();
    }

    private TxnCondition condition() throws TxnSyntaxException {
        String target = line.takeWhile(Character::isLetter);
        expect("(");
        Bytes key = string(c -> c != ')');
        expect(")");
        line.skipSpaces();
        String relation = line.takeWhile(c -> "=!<>".indexOf(c) >= 0);
        if (!RELATIONS.contains(relation)) {
            throw relation.isEmpty() ? malformed() : line.error("compares with " + relation + "; use =, !=, < or >");
        }
        Bytes operand = string(c -> !TxnScanner.isSpace(c));
        if (!line.atEnd()) {
            throw line.error("has text after the condition; write each condition on its own line, and its value in double quotes");
        }
        if (key.isEmpty()) {
            throw line.error("has an empty key");
        }
        return switch (target) {
            case "value", "val" -> new TxnCondition(key, null, null, null, null, null, operand, relation);
            case "version", "ver" -> new TxnCondition(key, null, null, null, number(operand), null, null, relation);
            case "create", "c" -> new TxnCondition(key, null, null, number(operand), null, null, null, relation);
            case "mod", "m" -> new TxnCondition(key, null, number(operand), null, null, null, null, relation);
            case "lease" -> new TxnCondition(key, null, null, null, null, lease(operand), null, relation);
            default -> throw new TxnSyntaxException("'" + target + "' cannot be compared; use value, version, create, mod or lease");
        };
    }

    private void expect(String text) throws TxnSyntaxException {
        line.skipSpaces();
        if (!line.skip(text)) {
            throw malformed();
        }
    }

    private TxnSyntaxException malformed() {
        return line.error("is not a condition such as value(\"KEY\") = \"VALUE\"");
    }

    /// @param isUnquoted accepts the characters of a string without quotes
    private Bytes string(IntPredicate isUnquoted) throws TxnSyntaxException {
        line.skipSpaces();
        if (line.peek() == '"' || line.peek() == '`') {
            return line.quoted();
        }
        String text = line.takeWhile(isUnquoted).strip();
        if (text.isEmpty()) {
            throw malformed();
        }
        if (QUOTE_OR_BACKSLASH.matcher(text).find()) {
            throw line.error("is ambiguous at " + text + "; write the key and the value of a condition in double quotes");
        }
        return Bytes.utf8(text);
    }

    private static long number(Bytes text) throws TxnSyntaxException {
        try {
            return Long.parseLong(text.toString());
        } catch (NumberFormatException e) {
            throw new TxnSyntaxException("'" + text + "' is not a number");
        }
    }

    private static String lease(Bytes text) throws TxnSyntaxException {
        try {
            return Long.toHexString(KvOperation.leaseId(text.toString()));
        } catch (IllegalArgumentException e) {
            throw new TxnSyntaxException(String.valueOf(e.getMessage()));
        }
    }
}
