package dev.raftd.ctl.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LineOutputTest {
    private static final String NEXT = "next      repair the network between the voters' peer URLs; check the member's routes";

    private static String print(int columns, Consumer<LineOutput> text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        text.accept(new LineOutput(new PrintStream(bytes, false, StandardCharsets.UTF_8), false, () -> columns));
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void aScreenWrapsAMessageBelowItsLabel() {
        assertThat(print(40, out -> out.message(NEXT))).isEqualTo("""
                next      repair the network between the
                            voters' peer URLs; check the
                            member's routes
                """);
    }

    @Test
    void aPipeGetsAMessageOnOneLineAndAScreenGetsDataOnOneLine() {
        assertThat(print(0, out -> out.message(NEXT))).isEqualTo(NEXT + "\n");
        assertThat(print(40, out -> out.line(NEXT))).isEqualTo(NEXT + "\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"a  key \\\" with; spaces\"", "' it's a key '", "'raftctl limit set --prefix 'a b' --rate x'",
            "('raftctl del --from-key '' --yes')", "'raftctl get 'it'\\''s a key' --raw'", "--user='a b c'", "for 707 ms", "for 2.5 min",
            "in 3 h",
            "in 29 days", "https://member-1.example.com:2379/v1/status", "\"@|bold x|@ @|@ 100%n\"", "\"設定 😀😀😀\""})
    void quotedTextUrlsAndNumbersStayWholeAtEveryWidth(String part) {
        for (int columns = 1; columns < 60; columns++) {
            assertThat(print(columns, out -> out.message("see " + part + " now"))).contains(part);
        }
        assertThat(print(1, out -> out.message("see " + part + " now"))).isEqualTo("see\n" + part + "\nnow\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"clear it: raftctl alarm disarm", "with: raftd start --name 'a; b' --join x", "run: revert --prefix a --yes"})
    void aCommandAfterAColonStaysWholeUpToASemicolon(String advice) {
        assertThat(print(10, out -> out.message(advice + "; then wait for it")))
                .isEqualTo(advice.replaceFirst(": ", ":\n") + ";\n  then\n  wait for\n  it\n");
    }

    @Test
    void namesReplaceIdsBeforeTheMessageIsWrapped() {
        assertThat(print(20, out -> out.withNames(text -> text.replace("1234567890123456", "a")).message("member 1234567890123456 leads")))
                .isEqualTo("member a leads\n");
    }

    @Test
    void aScreenWrapsTheLastColumnInsideIt() {
        TextTable table = new TextTable("ID", "TEXT").wrapLastColumn().row(1, "one two three four five \"six seven\"").row(2, "");
        assertThat(print(32, out -> out.table(table))).isEqualTo("ID  TEXT\n 1  one two three four five\n      \"six seven\"\n 2\n");
        assertThat(print(0, out -> out.table(table))).isEqualTo("ID  TEXT\n 1  one two three four five \"six seven\"\n 2\n");
    }
}
