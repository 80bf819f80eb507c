package dev.raftd.ctl.session;

import dev.raftd.ctl.shell.Interrupts.Registration;
import java.io.IOException;
import org.jline.terminal.Attributes.LocalFlag;
import org.jline.terminal.Attributes;
import org.jline.terminal.Terminal;
import org.jline.utils.NonBlockingInputStream;

/// An open terminal, and the action that restores it at shutdown.
public record OpenTerminal(Terminal terminal, ShutdownActions shutdown) {
    private static final long WAIT_MILLIS = 60_000;

    /// Reads one byte; -1 at the end of the input. Unlike JLine's untimed read, this method can be interrupted.
    int read() throws IOException {
        if (!(terminal.input() instanceof NonBlockingInputStream input)) {
            return terminal.input().read();
        }
        int c;
        do {
            c = input.read(WAIT_MILLIS);
        } while (c == NonBlockingInputStream.READ_EXPIRED);
        return c;
    }

    /// Turns on line editing, and echo if requested, until the registration is closed. A shell keeps them off between its prompts.
    Registration enableLineEditing(boolean echo) {
        Attributes before = terminal.getAttributes();
        Attributes attributes = new Attributes(before);
        attributes.setLocalFlag(LocalFlag.ICANON, true);
        attributes.setLocalFlag(LocalFlag.ECHO, echo);
        terminal.setAttributes(attributes);
        return () -> terminal.setAttributes(before);
    }
}
