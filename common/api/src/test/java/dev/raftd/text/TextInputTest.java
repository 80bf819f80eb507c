package dev.raftd.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.Charset;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextInputTest {
    private static final String MARK = "\ufeff";

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void byteOrderMarkDecidesTheEncoding(String encoding) throws IOException {
        String text = "café \ud83d\ude00 \ufffd\r\n".repeat(3_000);
        byte[] bytes = (MARK + text).getBytes(Charset.forName(encoding));

        assertThat(TextInput.decode(bytes, "f")).isEqualTo(text);
        assertThat(TextInput.of(new OpenPipe(bytes), "f").readLine()).isEqualTo("café \ud83d\ude00 \ufffd");
        assertThat(TextInput.decode(MARK.getBytes(Charset.forName(encoding)), "f")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "é", "\uff21", "abc\0"})
    void textWithoutMarkIsUtf8(String text) throws IOException {
        assertThat(TextInput.decode(text.getBytes(UTF_8), "f")).isEqualTo(text);
    }

    @Test
    void linesEndWithLfCrlfOrCr() throws IOException {
        TextInput text = TextInput.of(new ByteArrayInputStream("a\r\n\r\nb\n\nc\rd".getBytes(UTF_8)), "f");

        for (String line : new String[]{"a", "", "b", "", "c", "d"}) {
            assertThat(text.readLine()).isEqualTo(line);
        }
        assertThat(text.getLineNumber()).isEqualTo(6);
        assertThat(text.readLine()).isNull();
    }

    @Test
    void invalidBytesFromAPipeAreReportedWithTheirLineAfterTheValidLines() throws IOException {
        TextInput text = TextInput.of(new OpenPipe("one\r\ntwo\ncafé\n".getBytes(ISO_8859_1)), "f");

        assertThat(text.readLine()).isEqualTo("one");
        assertThat(text.readLine()).isEqualTo("two");
        assertThatThrownBy(text::readLine).isInstanceOf(InvalidTextException.class)
                .hasMessage("f, line 3: 0xe9 is not valid UTF-8; save the text as UTF-8");
    }

    @Test
    void longScriptNeedsLittleMoreMemoryThanItsBytes() throws IOException {
        byte[] bytes = "put k v\n".repeat(1 << 20).getBytes(UTF_8);
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        long before = threads.getCurrentThreadAllocatedBytes();
        TextInput script = TextInput.ofScript(new ByteArrayInputStream(bytes), "f");

        assertThat(script.readLine()).isEqualTo("put k v");
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(2L * bytes.length);
        assertThat(script.lines().count()).isEqualTo((1 << 20) - 1);
    }

    @Test
    void longScriptWithInvalidBytesReturnsNoLine() throws IOException {
        byte[] bytes = ("put k v\n".repeat(10_000) + "put k café\n").getBytes(ISO_8859_1);
        TextInput script = TextInput.ofScript(new ByteArrayInputStream(bytes), "f");

        assertThatThrownBy(script::readLine).hasMessageStartingWith("f, line 10001: 0xe9");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void truncatedCharacterIsAnError(String encoding) {
        byte[] bytes = (MARK + "a\né").getBytes(Charset.forName(encoding));

        assertThatThrownBy(() -> TextInput.decode(Arrays.copyOf(bytes, bytes.length - 1), "f")).hasMessageContaining("line 2")
                .hasMessageContaining(encoding);
    }

    @Test
    void utf16WithoutMarkIsAnError() {
        assertThatThrownBy(() -> TextInput.decode("put".getBytes(UTF_16LE), "f")).hasMessageContaining("without a byte order mark");
        assertThatThrownBy(() -> TextInput.decode("put".getBytes(UTF_16BE), "f")).hasMessageContaining("without a byte order mark");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "a\n", "a\r", "\ufeff\n"})
    void shortLineIsReturnedWithoutWaitingForMoreBytes(String line) throws IOException {
        assertThat(TextInput.ofScript(new OpenPipe(line.getBytes(UTF_8)), "f").readLine()).isEqualTo(line.replace(MARK, "").strip());
    }

    /// Delivers one byte at a time, and fails where a real pipe would block.
    private static final class OpenPipe extends InputStream {
        private final ByteArrayInputStream written;

        OpenPipe(byte[] written) {
            this.written = new ByteArrayInputStream(written);
        }

        @Override
        public int read() {
            assertThat(written.available()).as("bytes in the pipe").isPositive();
            return written.read();
        }

        @Override
        public int read(byte[] target, int offset, int length) {
            target[offset] = (byte) read();
            return 1;
        }
    }
}
