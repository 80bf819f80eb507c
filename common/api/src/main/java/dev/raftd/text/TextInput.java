package dev.raftd.text;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.LineNumberReader;
import java.io.Reader;
import java.io.UncheckedIOException;

/// Opens text that a user has written. See the package description for its guarantees.
public final class TextInput extends LineNumberReader {
    /// No member accepts a larger request: 15 MiB of keys and values, as base64 in JSON.
    public static final int REQUEST_BYTES_MAX = 21 << 20;
    private static final int SCRIPT_BLOCK_BYTES_MAX = 64 << 20;

    private TextInput(InputStream in, String source, int blockBytes, boolean limitsLines) {
        super(new StrictReader(in, source, blockBytes, limitsLines));
    }

    /// Reads nothing until the first character is requested. Closing the reader closes the stream.
    ///
    /// @param source the name of the input in error messages, such as a path or `standard input`
    public static TextInput of(InputStream in, String source) {
        return new TextInput(in, source, StrictReader.BLOCK_SIZE, false);
    }

    /// Like [#of], but refuses a line that cannot fit into a request, before that line fills the memory.
    public static TextInput ofLines(InputStream in, String source) {
        return new TextInput(in, source, StrictReader.BLOCK_SIZE, true);
    }

    /// Like [#ofLines], but first checks all bytes that have already arrived, so that a file with invalid bytes runs no command.
    public static TextInput ofScript(InputStream in, String source) throws IOException {
        return new TextInput(in, source, Math.clamp(in.available(), StrictReader.BLOCK_SIZE, SCRIPT_BLOCK_BYTES_MAX), true);
    }

    /// What a character adds at least to the size of a request. An escape of up to six characters can stand for a single byte.
    public static int bytesMin(char c) {
        return c == '\\' ? -4 : c < 0x80 ? 1 : 2;
    }

    /// Returns the whole text, without the byte order mark.
    ///
    /// @param source the name of the input in error messages
    public static String decode(byte[] bytes, String source) throws InvalidTextException {
        try (Reader text = new StrictReader(new ByteArrayInputStream(bytes), source, StrictReader.BLOCK_SIZE, false)) {
            return text.readAllAsString();
        } catch (InvalidTextException e) {
            throw e;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
