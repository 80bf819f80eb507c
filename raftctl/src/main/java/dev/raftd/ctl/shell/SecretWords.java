package dev.raftd.ctl.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// Finds the words of a command line that may be passwords. It does not parse the line, because a line with a mistake must not reveal its
/// password either.
public final class SecretWords {
    /// Also matches abbreviations and common typing errors.
    private static final Pattern PASSWORD_OPTION = Pattern.compile("(?is)--?(new-\\w*-?)?(pas|pw|psw|new-user).*|\\w+CTL_PAS\\w*=.*");
    private static final Pattern USER_OPTION = Pattern.compile("(?is)-u.*|--us.*|\\w+CTL_USER=.*");
    private static final Pattern URL_WITH_PASSWORD = Pattern.compile("://[^/@]*:[^/]*@");
    /// After these, `user` is a key.
    private static final Set<String> KEY_COMMANDS = Set.of("put", "set", "get", "del", "watch", "lock", "elect");

    private SecretWords() {}

    /// Whether the text, which may have several lines, contains a password.
    static boolean occurIn(String text) {
        // the second test also covers comments and unclosed quotes
        return !find(ShellWords.of(text).texts()).isEmpty() || text.lines().anyMatch(line -> !find(List.of(line.split("\\s+"))).isEmpty());
    }

    /// Replaces the passwords of a command line in a message about it.
    public static String hide(List<String> words, String message) {
        String hidden = message;
        for (String secret : find(words)) {
            // a short password can also be a part of an ordinary word
            hidden = secret.contains(":") && secret.length() > 2
                    ? hidden.replace(secret, secret.substring(0, secret.indexOf(':')) + ":***")
                    : hidden.replace("'" + secret + "'", "'***'").replace("=" + secret + "'", "=***'");
        }
        return hidden;
    }

    private static List<String> find(List<String> words) {
        List<String> secrets = new ArrayList<>();
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            int equals = word.indexOf('=');
            String value = equals >= 0 ? word.substring(equals + 1) : i + 1 < words.size() ? words.get(i + 1) : "";
            if (PASSWORD_OPTION.matcher(word).matches() || (USER_OPTION.matcher(word).matches() && value.contains(":"))) {
                secrets.add(value);
            } else if (URL_WITH_PASSWORD.matcher(word).find() || (USER_OPTION.matcher(word).matches() && word.contains(":"))) {
                secrets.add(word);
            } else if ((word.equals("user") || word.equals("users")) && (i == 0 || !KEY_COMMANDS.contains(words.get(i - 1)))) {
                secrets.addAll(afterUserCommand(words.subList(i + 1, words.size())));
            }
        }
        secrets.removeIf(String::isEmpty);
        return secrets;
    }

    /// `NAME:PASSWORD`, and a password that was wrongly given as a further argument.
    private static List<String> afterUserCommand(List<String> words) {
        List<String> arguments = words.stream().filter(word -> !word.startsWith("-")).toList();
        if (arguments.isEmpty() || arguments.getFirst().matches("get|list|delete|grant-role|revoke-role")) {
            return List.of();
        }
        List<String> secrets = new ArrayList<>();
        for (int i = 0; i < arguments.size(); i++) {
            if (i > 1 || arguments.get(i).contains(":")) {
                secrets.add(arguments.get(i));
            }
        }
        return List.copyOf(secrets);
    }
}
