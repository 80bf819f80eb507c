package dev.raftd.ctl.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.ctl.shell.Interrupts.Registration;
import dev.raftd.ctl.shell.Repl;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.Test;

/// Checks that the terminal is restored when the process is terminated.
class ShutdownActionsTest {
    private final List<String> ran = new ArrayList<>();

    @Test
    void outerActionStillRunsAfterAnInnerOneWasRemoved() {
        ShutdownActions actions = new ShutdownActions();
        try (Registration _ = actions.onShutdown(() -> ran.add("shell"))) {
            try (Registration _ = actions.onShutdown(() -> ran.add("top"))) {
                assertThat(ran).isEmpty();
            }
            actions.begin();
        }
        assertThat(ran).containsExactly("shell");
    }

    private static String written(String type) throws IOException {
        ByteArrayOutputStream screen = new ByteArrayOutputStream();
        try (Terminal terminal = new DumbTerminal("test", type, InputStream.nullInputStream(), screen, StandardCharsets.UTF_8)) {
            Repl.leave(terminal);
        }
        return screen.toString(StandardCharsets.UTF_8);
    }

    @Test
    void turnsBracketedPasteOff() throws IOException {
        assertThat(written("xterm")).startsWith("\u001b[?2004l");
        assertThat(written("dumb")).isEmpty();
    }
}
