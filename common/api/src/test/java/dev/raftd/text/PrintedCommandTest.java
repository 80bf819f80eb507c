package dev.raftd.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrintedCommandTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "a b", "it's", "~", "~/data", "$HOME", "*", "#", "a\nb", "C:\\dir\\", "{\"a\":1}", "däta", "a\u00a0b"})
    void theSystemShellReadsTheSameWord(String word) throws IOException {
        Process shell = new ProcessBuilder("sh").start();
        try (OutputStream script = shell.getOutputStream()) {
            script.write(PrintedCommand.join("printf", "<%s>", word).getBytes(UTF_8));
        }

        assertThat(new String(shell.getInputStream().readAllBytes(), UTF_8)).isEqualTo("<" + word + ">");
    }

    @Test
    void quotesOnlyIfNecessary() {
        assertThat(PrintedCommand.join("--peers=1=http://h:2380,2", "däta/b_1", "a b"))
                .isEqualTo("--peers=1=http://h:2380,2 däta/b_1 'a b'");
    }
}
