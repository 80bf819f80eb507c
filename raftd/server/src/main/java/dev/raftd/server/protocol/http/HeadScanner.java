package dev.raftd.server.protocol.http;

import dev.raftd.api.ErrorCode;
import dev.raftd.server.network.net.HttpConfig;
import io.netty.buffer.ByteBuf;

/// Checks the bytes of a request's head before they are decoded, against the limits and for what Netty's strict parser accepts:
/// folded headers, and bare carriage returns, control characters and extra spaces in the request line.
///
///     head = [CRLF] method SP target SP version CRLF *(header CRLF) CRLF
final class HeadScanner {
    private static final int METHOD_BYTES_MAX = 32;

    private final HttpConfig.HttpLimits limits;
    /// The number of the current line; 0 is the request line.
    private int line;
    private int column;
    private int spaces;
    private int headersBytes;
    private boolean skippedEmptyLine;
    private boolean afterCarriageReturn;
    private boolean complete;

    HeadScanner(HttpConfig.HttpLimits limits) {
        this.limits = limits;
    }

    /// Prepares for the next request.
    void reset() {
        line = 0;
        column = 0;
        spaces = 0;
        headersBytes = 0;
        skippedEmptyLine = false;
        complete = false;
    }

    boolean isComplete() {
        return complete;
    }

    /// @return the number of bytes that belong to the head
    int scan(ByteBuf in, int offset, int length) throws BadRequestException {
        for (int i = 0; i < length; i++) {
            accept(in.getByte(offset + i));
            if (complete) {
                return i + 1;
            }
        }
        return length;
    }

    private void accept(byte b) throws BadRequestException {
        if (afterCarriageReturn) {
            if (b != '\n') {
                throw BadRequestException.invalid("a carriage return is not followed by a line feed");
            }
            afterCarriageReturn = false;
            endLine();
        } else if (b == '\r') {
            afterCarriageReturn = true;
        } else {
            if (line == 0) {
                checkRequestLineByte(b);
            } else {
                checkHeaderByte(b);
            }
            column++;
        }
    }

    private void endLine() throws BadRequestException {
        if (line == 0 && column == 0) {
            if (skippedEmptyLine) {
                throw BadRequestException.invalid("more than one empty line precedes the request");
            }
            skippedEmptyLine = true;
            return;
        }
        complete = column == 0;
        if (!complete && line > limits.counts().headersMax()) {
            throw tooLarge("the request has more than " + limits.counts().headersMax() + " headers");
        }
        line++;
        column = 0;
    }

    private void checkRequestLineByte(byte b) throws BadRequestException {
        if (b < ' ' || b == 0x7f) {
            throw BadRequestException.invalid("the request line has a character that is not printable ASCII; percent-encode it");
        }
        if (b == ' ' && (++spaces > 2 || column == 0)) {
            throw BadRequestException.invalid("the request line has an extra space");
        }
        if (spaces == 0 && column >= METHOD_BYTES_MAX) {
            throw BadRequestException.invalid("the method is longer than " + METHOD_BYTES_MAX + " characters");
        }
        if (column >= limits.sizes().head().requestLineBytesMax()) {
            throw new BadRequestException(ErrorCode.URI_TOO_LONG,
                    "the request line is longer than " + limits.sizes().head().requestLineBytesMax() + " bytes");
        }
    }

    private void checkHeaderByte(byte b) throws BadRequestException {
        if (column == 0 && (b == ' ' || b == '\t')) {
            throw BadRequestException.invalid("a header continues on the next line, which is not supported");
        }
        if (++headersBytes > limits.sizes().head().headersBytesMax()) {
            throw tooLarge("the headers are longer than " + limits.sizes().head().headersBytesMax() + " bytes");
        }
        if (column >= limits.sizes().head().headerBytesMax()) {
            throw tooLarge("a header is longer than " + limits.sizes().head().headerBytesMax() + " bytes");
        }
    }

    private static BadRequestException tooLarge(String detail) {
        return new BadRequestException(ErrorCode.HEADERS_TOO_LARGE, detail);
    }
}
