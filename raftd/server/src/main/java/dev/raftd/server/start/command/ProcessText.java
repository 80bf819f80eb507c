package dev.raftd.server.start.command;

import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds text that the JVM could not decode. A path with replaced bytes names another directory, in which a member would start empty.
final class ProcessText {
    private ProcessText() {}

    /// Names the first such text without its value, which may be a secret; null if there is none.
    static @Nullable String firstInvalid(String[] arguments) {
        for (int i = 0; i < arguments.length; i++) {
            if (isInvalid(arguments[i])) {
                return "argument " + (i + 1);
            }
        }
        for (Map.Entry<String, String> variable : System.getenv().entrySet()) {
            if (isInvalid(variable.getValue()) && Stream.of("RAFTD_", "ETCD_", "AWS_").anyMatch(variable.getKey()::startsWith)) {
                return "the variable " + variable.getKey();
            }
        }
        return isInvalid(System.getProperty("user.dir")) ? "the path of the working directory" : null;
    }

    private static boolean isInvalid(String text) {
        return text.indexOf('\uFFFD') >= 0;
    }
}
