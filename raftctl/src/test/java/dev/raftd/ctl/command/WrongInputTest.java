package dev.raftd.ctl.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.session.ExitCode;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A wrong or endless input ends with a short error, and the largest right one still reaches the member.
class WrongInputTest {
    private static final int REQUEST_BYTES_MAX = 15 << 20;

    private final FakeMember member = new FakeMember();

    @AfterEach
    void close() {
        member.close();
    }

    private static InputStream endless(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return new InputStream() {
            private long offset;

            @Override
            public int read() {
                return bytes[(int) (offset++ % bytes.length)] & 0xff;
            }

            @Override
            public int read(byte[] target, int from, int length) {
                for (int i = 0; i < length; i++) {
                    target[from + i] = (byte) read();
                }
                return length;
            }
        };
    }

    private void assertRefused(Run run, String reason, int lines) {
        assertThat(run.err()).hasSizeLessThan(400 * lines).hasLineCount(lines).contains(reason);
        assertThat(run.status()).isEqualTo(ExitCode.USAGE);
        assertThat(member.requests()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"put k, larger than 15 MiB", "put k --file -, larger than 15 MiB", "propose k -, larger than 15 MiB",
            "txn, line 1: the line is longer", "shell, line 1: the line is longer"})
    void anEndlessLineIsRefused(String command, String reason) {
        assertRefused(Ctl.at(member.url()).input(endless("x")).run(command.split(" ", -1)), reason, 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"key\":\"%s\"}\n", "value(\"k\") = \"%s\"\n"})
    void aTransactionOfEndlessLinesIsRefused(String line) {
        assertRefused(Ctl.at(member.url()).input(endless(line.replace("%s", "x".repeat(10_000)))).run("txn"), "is larger than any", 1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', value = {"txn; %s; line 1", "shell; %s; unknown command", "shell; put k \"%s; unclosed quote",
            "shell; put k v %s; too many arguments", "shell; get k >%s; no redirection"})
    void aMessageRepeatsLittleOfALongLine(String command, String line, String reason) {
        assertRefused(Ctl.at(member.url()).input(line.replace("%s", "x".repeat(100_000))).run(command), reason, 1);
    }

    @Test
    void aLineOfProseIsNotParsed() {
        assertRefused(Ctl.at(member.url()).input("word ".repeat(100_000)).run("shell"), "more than 10000 words", 1);
    }

    @Test
    void aScriptStopsIfItsLinesAreNoCommands() {
        assertRefused(Ctl.at(member.url()).input(endless("INFO started\n\n")).run("shell"), "5 lines in a row are no commands", 6);
    }

    @Test
    void aScriptContinuesAfterMistakesBetweenItsCommands() {
        member.on("PUT /v1/kv/k", Samples.WRITTEN);
        Ctl.at(member.url()).input("typo\n".repeat(4) + "put\n".repeat(6) + "typo\n".repeat(4) + "put k v\ntypo\nput k v\n").run("shell");
        assertThat(member.requests()).hasSize(2);
    }

    @Test
    void theLargestValueIsSent() {
        member.on("PUT /v1/kv/k", Samples.WRITTEN);
        assertThat(Ctl.at(member.url()).input(new byte[REQUEST_BYTES_MAX]).run("put", "k").status()).isZero();
    }

    @Test
    void escapesDoNotCountAgainstATransaction() {
        Ctl.at(member.url()).input("\nput k \"" + "\\xff".repeat(6 << 20) + "\"\n").run("txn");
        assertThat(member.requests()).hasSize(1);
    }
}
