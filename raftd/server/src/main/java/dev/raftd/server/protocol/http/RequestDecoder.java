package dev.raftd.server.protocol.http;

import dev.raftd.server.network.net.HttpConfig;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.List;

/// Netty's decoder, with a [HeadScanner] that checks each head first. On the first error, it emits a failed request and discards all
/// further input.
final class RequestDecoder extends HttpRequestDecoder {
    private static final int CHUNK_BYTES_MAX = 64 << 10;

    private final HeadScanner scanner;
    private boolean inHead = true;
    private boolean broken;
    /// Number of head bytes that have been scanned but not yet decoded.
    private int scannedAhead;
    private long headStartNanos;
    private boolean headStarted;

    RequestDecoder(HttpConfig.HttpLimits limits) {
        // the scanner enforces the limits; the decoder's own limits must not be lower
        super(new HttpDecoderConfig().setMaxInitialLineLength(limits.sizes().head().requestLineBytesMax() + 2)
                .setMaxHeaderSize(limits.sizes().head().headersBytesMax() + 4 * limits.counts().headersMax())
                .setMaxChunkSize(CHUNK_BYTES_MAX)
                .setStrictLineParsing(true)
                .setUseRfc9112TransferEncoding(true));
        scanner = new HeadScanner(limits);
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
            scan(in, out);
        }
        if (broken) {
            in.skipBytes(in.readableBytes());
            return;
        }
        int indexBefore = in.readerIndex();
        int sizeBefore = out.size();
        super.decode(ctx, in, out);
        scannedAhead -= inHead ? in.readerIndex() - indexBefore : 0;
        for (Object o : out.subList(sizeBefore, out.size())) {
            updateState(o);
        }
    }

    private void scan(ByteBuf in, List<Object> out) {
        if (!headStarted && in.isReadable()) {
            headStarted = true;
            headStartNanos = System.nanoTime();
        }
        try {
            if (!scanner.isComplete()) {
                scannedAhead += scanner.scan(in, in.readerIndex() + scannedAhead, in.readableBytes() - scannedAhead);
            }
        } catch (BadRequestException e) {
            broken = true;
            headStarted = false;
            HttpRequest refused = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/", Unpooled.EMPTY_BUFFER);
            refused.setDecoderResult(DecoderResult.failure(e));
            out.add(refused);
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
            scannedAhead = 0;
            scanner.reset();
        }
    }
}
