package dev.raftd.text;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A strict reader whose encoding is decided by the byte order mark. See the package description for its guarantees.
///
/// A line ends with LF, CRLF or CR. [#readLine] removes the line end; the other methods return it unchanged.
public final class TextInput extends Reader {
    private static final int BUFFER_SIZE = 8192;

    /// UTF-32LE precedes UTF-16LE, whose mark is a prefix of its own.
    private enum ByteOrderMark {
        UTF_8(StandardCharsets.UTF_8),
        UTF_32LE(StandardCharsets.UTF_32LE),
        UTF_32BE(StandardCharsets.UTF_32BE),
        UTF_16LE(StandardCharsets.UTF_16LE),
        UTF_16BE(StandardCharsets.UTF_16BE);

        private final Charset charset;

        ByteOrderMark(Charset charset) {
            this.charset = charset;
        }

        byte[] bytes() {
            return switch (this) {
                case UTF_8 -> new byte[]{(byte) 0xef, (byte) 0xbb, (byte) 0xbf};
                case UTF_32LE -> new byte[]{(byte) 0xff, (byte) 0xfe, 0, 0};
                case UTF_32BE -> new byte[]{0, 0, (byte) 0xfe, (byte) 0xff};
                case UTF_16LE -> new byte[]{(byte) 0xff, (byte) 0xfe};
                case UTF_16BE -> new byte[]{(byte) 0xfe, (byte) 0xff};
            };
        }
    }

    private final InputStream in;
    private final String source;
    private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER_SIZE).flip();
    private final CharBuffer chars = CharBuffer.allocate(BUFFER_SIZE).flip();
    private @Nullable CharsetDecoder decoder;
    private boolean endOfBytes;
    private long charCount;
    private long line = 1;
    private boolean afterCarriageReturn;
    /// [#readLine] returns at a CR without waiting for the LF that may follow it.
    private boolean skipLineFeed;

    private TextInput(InputStream in, String source) {
        this.in = in;
        this.source = source;
    }

    /// Reads nothing until the first character is requested. Closing the reader closes the stream.
    ///
    /// @param source the name of the input in error messages, such as a path or `standard input`
    public static TextInput of(InputStream in, String source) {
        return new TextInput(in, source);
    }

    /// Returns the whole text, without the byte order mark.
    ///
    /// @param source the name of the input in error messages
    public static String decode(byte[] bytes, String source) throws InvalidTextException {
        try (TextInput text = of(new ByteArrayInputStream(bytes), source)) {
            return text.readAllAsString();
        } catch (InvalidTextException e) {
            throw e;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The name of the input in error messages.
    public String source() {
        return source;
    }

    /// The line of the next character, beginning at 1.
    public long line() {
        return line;
    }

    /// Returns the next line without its line end, or null at the end of the input.
    public @Nullable String readLine() throws IOException {
        if (!hasChar()) {
            return null;
        }
        StringBuilder text = new StringBuilder();
        do {
            char c = nextChar();
            if (c == '\n' || c == '\r') {
                skipLineFeed = c == '\r';
                break;
            }
            text.append(c);
        } while (hasChar());
        return text.toString();
    }

    @Override
    public int read() throws IOException {
        return hasChar() ? nextChar() : -1;
    }

    @Override
    public int read(char[] target, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, target.length);
        if (length == 0) {
            return 0;
        }
        if (!hasChar()) {
            return -1;
        }
        int count = Math.min(length, chars.remaining());
        for (int i = 0; i < count; i++) {
            target[offset + i] = nextChar();
        }
        return count;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }

    private boolean hasChar() throws IOException {
        while (chars.hasRemaining() || decodeMore()) {
            boolean skip = skipLineFeed && chars.get(chars.position()) == '\n';
            skipLineFeed = false;
            if (!skip) {
                return true;
            }
            nextChar();
        }
        return false;
    }

    private char nextChar() throws InvalidTextException {
        char c = chars.get();
        // UTF-16 without a mark is valid UTF-8 if it holds only ASCII, but every second character is NUL.
        if (charCount++ < 2 && c == 0) {
            throw new InvalidTextException(source, line, "the text contains NUL bytes, like UTF-16 without a byte order mark;"
                    + " save it as UTF-8");
        }
        if (c == '\r' || (c == '\n' && !afterCarriageReturn)) {
            line++;
        }
        afterCarriageReturn = c == '\r';
        return c;
    }

    /// Refills the empty character buffer. Returns false at the end of the input.
    private boolean decodeMore() throws IOException {
        if (decoder == null) {
            decoder = readByteOrderMark().newDecoder();
        }
        while (true) {
            CoderResult result = decoder.decode(bytes, chars.clear(), endOfBytes);
            // The decoder stops before invalid bytes, and reports them again once the characters before them have been read.
            if (chars.flip().hasRemaining()) {
                return true;
            }
            if (result.isError()) {
                String invalid = HexFormat.ofDelimiter(" ").withPrefix("0x").formatHex(bytes.array(), bytes.position(),
                        bytes.position() + result.length());
                throw new InvalidTextException(source, line, invalid + " is not valid " + decoder.charset().name()
                        + "; save the text as UTF-8");
            }
            if (endOfBytes) {
                return false;
            }
            readMore();
        }
    }

    private Charset readByteOrderMark() throws IOException {
        for (ByteOrderMark mark : ByteOrderMark.values()) {
            if (skip(mark.bytes())) {
                return mark.charset;
            }
        }
        return StandardCharsets.UTF_8;
    }

    /// Waits for another byte only while all bytes so far match the prefix.
    private boolean skip(byte[] prefix) throws IOException {
        while (true) {
            int count = Math.min(prefix.length, bytes.limit());
            if (!Arrays.equals(prefix, 0, count, bytes.array(), 0, count)) {
                return false;
            }
            if (count == prefix.length) {
                bytes.position(count);
                return true;
            }
            if (endOfBytes) {
                return false;
            }
            readMore();
        }
    }

    private void readMore() throws IOException {
        bytes.compact().flip();
        int count = in.read(bytes.array(), bytes.limit(), bytes.capacity() - bytes.limit());
        if (count < 0) {
            endOfBytes = true;
        } else {
            bytes.limit(bytes.limit() + count);
        }
    }
}
