package dev.raftd.ctl.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The command in a line that may be written for a system shell, such as `$ ETCDCTL_API=3 bin/etcdctl get a`. The program's variables
/// become options, so the command goes to the cluster that the line names.
///
/// @param command the words to run; all words of a line that names no program
/// @param refusal why the command could mean something else here than in a system shell; null if it may run
record PastedLine(List<String> command, @Nullable String refusal) {
    private static final Pattern PROGRAM = Pattern.compile("([^=]*/)?(raftctl|etcdctl)");
    private static final Pattern BEFORE_PROGRAM = Pattern.compile("(?s)\\$|sudo|env|\\w+=.*");
    private static final Pattern OPTION_VARIABLE = Pattern.compile("(?s)(?:RAFTCTL|ETCDCTL)_(?!API=)(\\w+?)(?:_FILE)?=(.*)");
    /// A word in which a system shell expands nothing, and which does not end the command.
    private static final Pattern LITERAL = Pattern.compile("(?s)(\\\\.|'[^']*+'|\"(\\\\.|[^\"\\\\$`])*+\"|[^\\\\'\"$`;&])*+");
    private static final Pattern HOME = Pattern.compile("(\\w+=)?~");

    static PastedLine of(String line) {
        ShellWords parsed = ShellWords.of(line);
        List<String> words = parsed.texts();
        int program = indexOfProgram(words);
        if (program < 0) {
            return new PastedLine(words, null);
        }
        List<String> command = new ArrayList<>();
        String refusal = null;
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            Matcher variable = OPTION_VARIABLE.matcher(word);
            if (i > program) {
                command.add(word);
            } else if (variable.matches()) {
                command.add("--" + variable.group(1).toLowerCase(Locale.ROOT).replace('_', '-') + "=" + variable.group(2));
            } else {
                if (word.contains("=") && !word.equals("ETCDCTL_API=3")) {
                    refusal = "this shell cannot set " + word.substring(0, word.indexOf('=')) + "; remove the variable";
                }
                continue;
            }
            String typed = line.substring(parsed.words().get(i).start(), parsed.words().get(i).end());
            if (!LITERAL.matcher(typed).matches() || HOME.matcher(typed).lookingAt()) {
                refusal = "this shell does not interpret $, `, ~, ; or & in " + (SecretWords.occurIn(line) ? "a line" : typed)
                        + "; put the literal text in single quotes";
            }
        }
        return new PastedLine(List.copyOf(command), refusal);
    }

    /// Whether the words begin a line for a system shell, even if the program follows on another line.
    static boolean isBegunBy(List<String> words) {
        return indexOfProgram(words) >= 0 || (!words.isEmpty() && BEFORE_PROGRAM.matcher(words.getFirst()).matches());
    }

    /// The variable of raftctl or etcdctl that these words would set for the later lines of a system shell; null if there is none.
    static @Nullable String exportedBy(List<String> words) {
        List<String> rest = words.stream().dropWhile(word -> word.equals("$") || word.equals("export")).toList();
        return rest.stream().allMatch(word -> word.matches("(?s)\\w+=.*"))
                ? rest.stream().filter(OPTION_VARIABLE.asMatchPredicate()).findFirst().map(word -> word.split("=")[0]).orElse(null)
                : null;
    }

    /// The position of `raftctl` or `etcdctl` if the words run that program, otherwise -1.
    static int indexOfProgram(List<String> words) {
        int index = (int) words.stream().takeWhile(BEFORE_PROGRAM.asMatchPredicate()).count();
        return index < words.size() && PROGRAM.matcher(words.get(index)).matches() ? index : -1;
    }
}
