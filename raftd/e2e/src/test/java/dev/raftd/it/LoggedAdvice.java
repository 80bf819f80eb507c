package dev.raftd.it;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The advice that a waiting member writes to its log, in text or in JSON.
public final class LoggedAdvice {
    private static final Pattern POINTER = Pattern.compile("the commands are in the log of member m?(\\d+)");
    private static final String TEXT_PREFIX = " ERROR recovery: ";

    private LoggedAdvice() {}

    /// The number in the name of the member to whose log `raftctl why` refers; 0 for none.
    static int memberIn(String why) {
        Matcher pointer = POINTER.matcher(why);
        return pointer.find() ? Integer.parseInt(pointer.group(1)) : 0;
    }

    /// The lines of the last advice.
    public static List<String> lines(String log) throws IOException {
        List<String> lines = new ArrayList<>();
        for (String line : log.substring(0, log.lastIndexOf('\n') + 1).lines().toList()) {
            if (line.contains("This advice replaces")) {
                lines.clear();
            }
            if (line.startsWith("{") && line.contains("\"recovery\"")) {
                lines.add(Member.JSON.readTree(line).path("msg").asText());
            } else if (line.contains(TEXT_PREFIX)) {
                lines.add(line.split(TEXT_PREFIX, 2)[1]);
            }
        }
        return lines;
    }
}
