package dev.raftd.text;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds arguments and variables that the JVM could not decode. It replaces their bytes with U+FFFD, which would silently change a key, a
/// password or the path of a data directory.
public final class ProcessText {
    private ProcessText() {}

    /// Names the first such text without its value, which may be a secret; null if there is none.
    ///
    /// @param ownNames a regular expression for the variables that the program reads
    public static @Nullable String firstInvalid(String[] arguments, Map<String, String> variables, String ownNames) {
        for (int i = 0; i < arguments.length; i++) {
            if (isInvalid(arguments[i])) {
                return "argument " + (i + 1);
            }
        }
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            if (isInvalid(variable.getValue()) && variable.getKey().matches(ownNames)) {
                return "the variable " + variable.getKey();
            }
        }
        return null;
    }

    public static boolean isInvalid(String text) {
        return text.indexOf('\uFFFD') >= 0;
    }

    /// The fault of the named text, and the next step. The launchers select the locale C.UTF-8; on a system without it, Java uses ASCII.
    ///
    /// @param next the next step if the text itself is at fault
    public static String refusal(String name, String next) {
        return "UTF-8".equals(System.getProperty("sun.jnu.encoding"))
                ? name + " is not valid UTF-8, or contains the replacement character U+FFFD; " + next
                : name + " is not ASCII, and this system lacks the locale C.UTF-8; install that locale";
    }
}
