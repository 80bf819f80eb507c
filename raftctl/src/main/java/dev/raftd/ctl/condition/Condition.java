package dev.raftd.ctl.condition;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A boolean expression over the fields of a subject.
///
///     or   = and { "||" and }          not = "!" not | "(" or ")" | test
///     and  = not { "&&" not }          test = field [ ("==" | "!=" | "<" | "<=" | ">" | ">=") value ]
///
/// A field without an operator is compared with `true`.
public final class Condition<S> {
    /// A syntax error and its position.
    public static final class SyntaxException extends Exception {
        private static final long serialVersionUID = 1;

        private final int column;

        SyntaxException(String message, int column) {
            super(message);
            this.column = column;
        }

        /// Zero-based position of the error.
        public int column() {
            return column;
        }
    }

    /// @param impossible whether the test can never hold again, because a value that only grows is already too large
    private record Test<S>(Predicate<S> holds, Predicate<S> impossible) {}

    private final String text;
    private final Test<S> test;
    private final List<String> fields;

    private Condition(String text, Test<S> test, List<String> fields) {
        this.text = text;
        this.test = test;
        this.fields = List.copyOf(fields);
    }

    /// @param fields looks up a field by name; returns null for an unknown name
    public static <S> Condition<S> parse(String text, Function<String, @Nullable Field<S>> fields) throws SyntaxException {
        return new ConditionParser<>(text, fields).parse();
    }

    public boolean holds(S subject) {
        return test.holds.test(subject);
    }

    /// Whether the condition can never hold again, such as `term == 2` once the term is 3.
    public boolean isImpossible(S subject) {
        return test.impossible.test(subject);
    }

    /// Names of the fields in the expression, as written.
    public List<String> fields() {
        return fields;
    }

    @Override
    public String toString() {
        return text;
    }

    private static final class ConditionParser<S> {
        private static final List<String> OPERATORS = List.of("==", "!=", "<=", ">=", "<", ">");
        private static final String WORD_PUNCTUATION = ".@,";
        /// Prevents a stack overflow in the recursive parser.
        private static final int DEPTH_MAX = 100;
        private static final int LENGTH_MAX = 10_000;

        private final String text;
        private final Function<String, @Nullable Field<S>> fields;
        private final List<String> usedFields = new ArrayList<>();
        private int position;
        private int depth;

        ConditionParser(String text, Function<String, @Nullable Field<S>> fields) {
            this.text = text;
            this.fields = fields;
        }

        Condition<S> parse() throws SyntaxException {
            if (text.length() > LENGTH_MAX) {
                throw new SyntaxException("the expression is longer than " + LENGTH_MAX + " characters", LENGTH_MAX);
            }
            Test<S> test = or();
            skipWhitespace();
            if (position < text.length()) {
                throw new SyntaxException("unexpected '" + text.substring(position) + "'; combine comparisons with && or ||", position);
            }
            return new Condition<>(text.strip(), test, usedFields);
        }

        private Test<S> or() throws SyntaxException {
            Test<S> left = and();
            while (accept("||")) {
                Test<S> right = and();
                left = new Test<>(left.holds.or(right.holds), left.impossible.and(right.impossible));
            }
            return left;
        }

        private Test<S> and() throws SyntaxException {
            Test<S> left = not();
            while (accept("&&")) {
                Test<S> right = not();
                left = new Test<>(left.holds.and(right.holds), left.impossible.or(right.impossible));
            }
            return left;
        }

        private Test<S> not() throws SyntaxException {
            skipWhitespace();
            if (++depth > DEPTH_MAX) {
                throw new SyntaxException("'!' and '(' are nested more than " + DEPTH_MAX + " deep", position);
            }
            Test<S> test = negatedOrGrouped();
            depth--;
            return test;
        }

        private Test<S> negatedOrGrouped() throws SyntaxException {
            if (!text.startsWith("!=", position) && accept("!")) {
                return new Test<>(not().holds.negate(), _ -> false);
            }
            if (accept("(")) {
                Test<S> inner = or();
                if (!accept(")")) {
                    throw new SyntaxException("missing ')'", position);
                }
                return inner;
            }
            return comparison();
        }

        private Test<S> comparison() throws SyntaxException {
            skipWhitespace();
            int start = position;
            String name = word();
            Field<S> field = fields.apply(name);
            if (field == null) {
                throw new SyntaxException(name.isEmpty() ? "missing field name" : "unknown field '" + name + "'", start);
            }
            usedFields.add(name);
            String operator = operator();
            if (operator == null) {
                if (field.words() != Field.BOOLEANS) {
                    throw new SyntaxException("'" + name + "' needs a comparison: ==, !=, <, <=, > or >=", position);
                }
                return new Test<>(s -> matches(field, s, "true"::equals), _ -> false);
            }
            skipWhitespace();
            return field.words() == null ? numberTest(field, operator) : wordTest(name, field, field.words(), operator);
        }

        private Test<S> numberTest(Field<S> field, String operator) throws SyntaxException {
            int start = position;
            String literal = word();
            try {
                long value = Long.parseUnsignedLong(literal);
                Predicate<Object> smaller = actual -> actual instanceof Long n && Long.compareUnsigned(n, value) < 0;
                Predicate<Object> same = actual -> actual instanceof Long n && n == value;
                Predicate<Object> larger = actual -> actual instanceof Long n && Long.compareUnsigned(n, value) > 0;
                Predicate<Object> wanted = switch (operator) {
                    case "==" -> same;
                    case "!=" -> smaller.or(larger);
                    case "<" -> smaller;
                    case "<=" -> smaller.or(same);
                    case ">" -> larger;
                    default -> larger.or(same);
                };
                Predicate<Object> tooLarge = switch (operator) {
                    case "==", "<=" -> larger;
                    case "<" -> larger.or(same);
                    default -> _ -> false;
                };
                return new Test<>(s -> matches(field, s, wanted), s -> isImpossible(field, s, tooLarge));
            } catch (NumberFormatException e) {
                throw new SyntaxException(literal.isEmpty() ? "missing number" : "'" + literal + "' is not a number", start);
            }
        }

        private Test<S> wordTest(String name, Field<S> field, List<String> words, String operator) throws SyntaxException {
            int start = position;
            String literal = word();
            if (literal.isEmpty() || !words.isEmpty() && !words.contains(literal)) {
                throw new SyntaxException("'" + literal + "' is not a value of " + name
                        + (words.isEmpty() ? "" : "; use one of " + String.join(", ", words)), start);
            }
            if (!operator.equals("==") && !operator.equals("!=")) {
                throw new SyntaxException("'" + name + "' can only be compared with == or !=", start);
            }
            return new Test<>(s -> matches(field, s, actual -> actual.equals(literal) == operator.equals("==")), _ -> false);
        }

        private static <S> boolean matches(Field<S> field, S subject, Predicate<Object> comparison) {
            List<?> values = field.values().apply(subject);
            return field.matchAll() ? !values.isEmpty() && values.stream().allMatch(comparison) : values.stream().anyMatch(comparison);
        }

        /// If the comparison must hold for all values, one value that is too large makes it impossible. Otherwise, all must be too large.
        private static <S> boolean isImpossible(Field<S> field, S subject, Predicate<Object> tooLarge) {
            List<?> minimums = field.minimums().apply(subject);
            return field.matchAll() ? minimums.stream().anyMatch(tooLarge) : !minimums.isEmpty() && minimums.stream().allMatch(tooLarge);
        }

        private @Nullable String operator() throws SyntaxException {
            for (String operator : OPERATORS) {
                if (accept(operator)) {
                    return operator;
                }
            }
            skipWhitespace();
            if (position < text.length() && text.charAt(position) == '=') {
                throw new SyntaxException("'=' is not an operator; use ==", position);
            }
            return null;
        }

        private boolean accept(String token) {
            skipWhitespace();
            boolean found = text.startsWith(token, position);
            position += found ? token.length() : 0;
            return found;
        }

        private String word() {
            int start = position;
            while (position < text.length()
                    && (Character.isLetterOrDigit(text.charAt(position)) || WORD_PUNCTUATION.indexOf(text.charAt(position)) >= 0)) {
                position++;
            }
            return text.substring(start, position);
        }

        private void skipWhitespace() {
            while (position < text.length() && Character.isWhitespace(text.charAt(position))) {
                position++;
            }
        }
    }
}
