package dev.raftd.text;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decodes a stream block by block, in the encoding that its byte order mark names. Confined to one thread.
final class StrictReader extends Reader {
    /// UTF-32LE precedes UTF-16LE, whose mark is a prefix of its own.
    private static final List<Charset> ENCODINGS = List.of(UTF_8, UTF_32LE, UTF_32BE, UTF_16LE, UTF_16BE);
    static final int BLOCK_SIZE = 8192;
    /// Even a line of nothing but escapes ends here.
    private static final int LINE_CHARS_MAX = 64 << 20;

    private final InputStream in;
    private final String source;
    private final boolean limitsLines;
    private final ByteBuffer bytes;
    private final CharBuffer chars = CharBuffer.allocate(BLOCK_SIZE).flip();
    private @Nullable CharsetDecoder decoder;
    private boolean atEnd;
    private long charCount;
    private long line = 1;
    private int lineChars;
    private int lineBytes;

    /// @param blockBytes the most bytes to read at once. Nothing is returned if the first ones that arrive are invalid.
    StrictReader(InputStream in, String source, int blockBytes, boolean limitsLines) {
        this.limitsLines = limitsLines;
        this.in = in;
        this.source = source;
        bytes = ByteBuffer.allocate(blockBytes).flip();
    }

    @Override
    public int read(char[] target, int offset, int length) throws IOException {
        if (decoder == null) {
            decoder = encoding().newDecoder();
            checkFirstBytes(decoder);
        }
        while (!chars.hasRemaining() && !decodeBlock(decoder)) {
            if (atEnd) {
                return -1;
            }
            readBlock();
        }
        int count = Math.min(length, chars.remaining());
        chars.get(target, offset, count);
        return count;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }

    /// Consumes the byte order mark. Waits for another byte only while all bytes so far match a mark.
    private Charset encoding() throws IOException {
        for (Charset encoding : ENCODINGS) {
            ByteBuffer mark = ByteBuffer.wrap("\uFEFF".getBytes(encoding));
            while (bytes.mismatch(mark) == bytes.limit() && !atEnd) {
                readBlock();
            }
            if (bytes.limit() >= mark.limit() && bytes.slice(0, mark.limit()).equals(mark)) {
                bytes.position(mark.limit());
                return encoding;
            }
        }
        return UTF_8;
    }

    private void checkFirstBytes(CharsetDecoder strict) throws InvalidTextException {
        bytes.mark();
        while (decodeBlock(strict)) {
            chars.limit(0);
        }
        bytes.reset();
        charCount = 0;
        line = 1;
        lineChars = 0;
        lineBytes = 0;
    }

    /// Returns false if the bytes hold no complete character.
    private boolean decodeBlock(CharsetDecoder strict) throws InvalidTextException {
        CoderResult result = strict.decode(bytes, chars.clear(), atEnd);
        int count = chars.position();
        chars.limit(0); // nothing of an invalid block is returned
        for (int i = 0; i < count; i++) {
            char c = chars.array()[i];
            // UTF-16 without a mark is valid UTF-8 if it holds only ASCII, but every second character is NUL.
            if (charCount++ < 2 && c == 0) {
                throw new InvalidTextException(source, line,
                        "the text contains NUL bytes, like UTF-16 without a byte order mark; save it as UTF-8");
            }
            if (limitsLines) {
                measure(c);
            }
            line += c == '\n' ? 1 : 0;
        }
        if (result.isError()) {
            String invalid = HexFormat.ofDelimiter(" ").withPrefix("0x").formatHex(bytes.array(), bytes.position(),
                    bytes.position() + result.length());
            throw new InvalidTextException(source, line, invalid + " is not valid " + strict.charset() + "; save the text as UTF-8");
        }
        return chars.limit(count).hasRemaining();
    }

    private void measure(char c) throws InvalidTextException {
        boolean endsLine = c == '\n' || c == '\r';
        lineChars = endsLine ? 0 : lineChars + 1;
        lineBytes = endsLine ? 0 : lineBytes + TextInput.bytesMin(c);
        if (lineBytes > TextInput.REQUEST_BYTES_MAX || lineChars > LINE_CHARS_MAX) {
            throw new InvalidTextException(source, line, "the line is longer than any request that a member accepts; check the input");
        }
    }

    private void readBlock() throws IOException {
        bytes.compact().flip();
        int count = in.read(bytes.array(), bytes.limit(), bytes.capacity() - bytes.limit());
        atEnd = count < 0;
        bytes.limit(bytes.limit() + Math.max(count, 0));
    }
}
