package dev.raftd.server.start.process;

import dev.raftd.system.OperatingSystem;
import java.io.IOException;
import org.slf4j.event.Level;

/// A standard stream that may lead to systemd's journal, which reads the priority of each line from a prefix such as `<3>`.
public enum JournalStream {
    OUT(1),
    ERR(2);

    private final boolean isConnected;

    JournalStream(int descriptor) {
        isConnected = isJournal(descriptor);
    }

    /// The variable alone proves nothing: a script in a service passes it on, even if it redirects the stream.
    private static boolean isJournal(int descriptor) {
        String journal = System.getenv("JOURNAL_STREAM");
        OperatingSystem system = OperatingSystem.CURRENT;
        try {
            return journal != null && journal.equals(system.attribute(descriptor, "dev") + ":" + system.attribute(descriptor, "ino"));
        } catch (IOException closed) {
            return false;
        }
    }

    public boolean isConnected() {
        return isConnected;
    }

    /// The text to write to this stream: for the journal, with the priority in front of each line.
    public String mark(Level level, String text) {
        if (!isConnected) {
            return text;
        }
        String priority = switch (level) {
            case ERROR -> "<3>";
            case WARN -> "<4>";
            case INFO -> "<6>";
            case DEBUG, TRACE -> "<7>";
        };
        return text.replaceAll("(?md)^", priority);
    }
}
