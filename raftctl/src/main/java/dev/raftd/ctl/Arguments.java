package dev.raftd.ctl;

import dev.raftd.api.Bytes;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CallerLocale;
import dev.raftd.system.OperatingSystem;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/// Reads the original arguments and variables. The JVM replaces bytes that are not valid in its locale, which would silently change keys,
/// values and passwords. The launcher chooses UTF-8, but a system may lack that locale. Linux still provides the original bytes.
final class Arguments {
    private Arguments() {}

    /// @throws IllegalArgumentException if an argument is not UTF-8
    static String[] of(String[] decoded) {
        if (Arrays.stream(decoded).noneMatch(Arguments::mayBeGarbled)) {
            return decoded;
        }
        return last(decoded, OperatingSystem.CURRENT.kernelFile("/proc/self/cmdline").getBytes(StandardCharsets.ISO_8859_1));
    }

    private static boolean mayBeGarbled(String text) {
        return text.chars().anyMatch(c -> c == '?' || c > '~');
    }

    /// The variables as the caller of the launcher set them.
    ///
    /// @throws IllegalArgumentException if one of raftctl's own is not UTF-8
    static Map<String, String> environment() {
        Map<String, String> variables = new HashMap<>(System.getenv());
        CallerLocale.restore(variables);
        variables.replaceAll((name, value) -> (name.startsWith("RAFTCTL_") || name.startsWith("ETCDCTL_")) && mayBeGarbled(value)
                ? original(name, value)
                : value);
        return variables;
    }

    private static String original(String name, String decoded) {
        for (String variable : OperatingSystem.CURRENT.kernelFile("/proc/self/environ").split("\0", -1)) {
            if (variable.startsWith(name + "=")) {
                String text = Bytes.of(variable.substring(name.length() + 1).getBytes(StandardCharsets.ISO_8859_1)).asUtf8();
                if (text == null) {
                    // the value may be a password
                    throw new IllegalArgumentException("the variable " + Printable.line(name) + " is not valid UTF-8");
                }
                return text;
            }
        }
        return decoded;
    }

    /// Returns the last `decoded.length` arguments of the process; the JVM's own options come before them.
    static String[] last(String[] decoded, byte[] commandLine) {
        String[] all = new String(commandLine, StandardCharsets.ISO_8859_1).split("\0", -1);
        int end = all.length - 1; // each argument ends in a NUL
        if (end < decoded.length) {
            return decoded;
        }
        return Arrays.stream(all, end - decoded.length, end).map(Arguments::utf8).toArray(String[]::new);
    }

    private static String utf8(String latin1) {
        Bytes bytes = Bytes.of(latin1.getBytes(StandardCharsets.ISO_8859_1));
        String text = bytes.asUtf8();
        if (text == null) {
            throw new IllegalArgumentException("the argument " + Printable.quoted(bytes) + " is not valid UTF-8");
        }
        return text;
    }
}
