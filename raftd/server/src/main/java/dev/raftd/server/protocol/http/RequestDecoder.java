package dev.raftd.server.protocol.http;

import dev.raftd.api.ErrorCode;
import dev.raftd.server.network.net.HttpConfig;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpConstants;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/// Netty's strict decoder, with the checks that it has no option for. It accepts folded headers and any white space in the request line,
/// which a proxy may read differently, and it limits neither the number of headers nor the size of one.
///
/// On the first error, this decoder emits a failed request and discards all further input.
final class RequestDecoder extends HttpRequestDecoder {
    private static final int CHUNK_BYTES_MAX = 64 << 10;
    private static final String CRLF = "\r\n";
    private static final Pattern REQUEST_LINE = Pattern.compile("[!-~]{1,32} [!-~]+ [!-~]+");

    private final HttpConfig.HttpLimits limits;
    private boolean inHead = true;
    private boolean broken;
    /// The complete lines of the current head, including the request line.
    private int lines;
    private int skippedBytes;
    private long headStartNanos;
    private boolean headStarted;

    RequestDecoder(HttpConfig.HttpLimits limits) {
        super(new HttpDecoderConfig().setMaxInitialLineLength(limits.sizes().head().requestLineBytesMax())
                .setMaxHeaderSize(limits.sizes().head().headersBytesMax())
                .setMaxChunkSize(CHUNK_BYTES_MAX)
                .setStrictLineParsing(true)
                .setUseRfc9112TransferEncoding(true));
        this.limits = limits;
    }

    /// Whether only part of a request's head has arrived.
    boolean isReadingHead() {
        return headStarted;
    }

    /// When the first byte of the current head arrived, as a System.nanoTime value.
    long headStartNanos() {
        return headStartNanos;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) throws Exception {
        if (!broken && inHead) {
            checkHead(in, out);
        }
        if (broken) {
            in.skipBytes(in.readableBytes());
            return;
        }
        int sizeBefore = out.size();
        super.decode(ctx, in, out);
        for (Object o : out.subList(sizeBefore, out.size())) {
            updateState(o);
        }
    }

    private void checkHead(ByteBuf in, List<Object> out) {
        if (!headStarted && in.isReadable()) {
            headStarted = true;
            headStartNanos = System.nanoTime();
        }
        try {
            if (lines == 0) {
                skipEmptyLine(in);
            }
            checkLines(in);
        } catch (BadRequestException e) {
            broken = true;
            headStarted = false;
            HttpRequest refused = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/", Unpooled.EMPTY_BUFFER);
            refused.setDecoderResult(DecoderResult.failure(e));
            out.add(refused);
        }
    }

    /// One CRLF may precede the request line. Netty would skip any mix of CR and LF.
    private void skipEmptyLine(ByteBuf in) throws BadRequestException {
        while (in.isReadable() && (skippedBytes == 1 || in.getByte(in.readerIndex()) < ' ')) {
            if (skippedBytes == CRLF.length() || in.readByte() != CRLF.charAt(skippedBytes)) {
                throw BadRequestException.invalid("the request does not start with a method; at most one empty line may precede it");
            }
            skippedBytes++;
        }
    }

    /// Checks the head's complete lines. Netty then consumes exactly these, so none is checked twice.
    private void checkLines(ByteBuf in) throws BadRequestException {
        int start = in.readerIndex();
        for (int length; (length = lineLength(in, start)) > 0; start += length + CRLF.length()) {
            if (lines == 0) {
                checkRequestLine(in.toString(start, length, StandardCharsets.ISO_8859_1));
            } else {
                checkHeader(in.getByte(start), length);
            }
            lines++;
        }
    }

    /// The length without CRLF, or a negative number if the line is incomplete. Netty rejects a line that ends in LF alone.
    private static int lineLength(ByteBuf in, int start) {
        return in.bytesBefore(start, in.writerIndex() - start, HttpConstants.LF) - 1;
    }

    private static void checkRequestLine(String line) throws BadRequestException {
        if (!REQUEST_LINE.matcher(line).matches()) {
            throw BadRequestException.invalid("the request line is " + BadRequestException.quoted(line)
                    + "; it must be METHOD TARGET HTTP/1.1, so percent-encode the target's spaces and bytes that are not printable ASCII");
        }
    }

    private void checkHeader(byte first, int length) throws BadRequestException {
        if (first == ' ' || first == '\t') {
            throw BadRequestException.invalid("a header continues on the next line, which is not supported");
        }
        int headersMax = limits.counts().headersMax();
        if (lines > headersMax) {
            throw new BadRequestException(ErrorCode.HEADERS_TOO_LARGE, "the request has more than " + headersMax + " headers");
        }
        int bytesMax = limits.sizes().head().headerBytesMax();
        if (length > bytesMax) {
            throw new BadRequestException(ErrorCode.HEADERS_TOO_LARGE, "a header is longer than " + bytesMax + " bytes");
        }
    }

    private void updateState(Object o) {
        broken |= o instanceof HttpObject part && part.decoderResult().isFailure();
        if (o instanceof HttpRequest) {
            inHead = false;
            headStarted = false;
        }
        if (o instanceof LastHttpContent) {
            inHead = true;
            lines = 0;
            skippedBytes = 0;
        }
    }
}
