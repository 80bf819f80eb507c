package dev.raftd.server.protocol.http;

import dev.raftd.api.Bytes;
import java.io.ByteArrayOutputStream;

/// Decodes percent-encoded bytes in a request's target. A plus sign is not treated as a space.
public final class PercentDecoder {
    private PercentDecoder() {}

    public static Bytes decode(String text) throws BadRequestException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c != '%') {
                bytes.write(c);
                continue;
            }
            bytes.write(digit(text, i + 1) << 4 | digit(text, i + 2));
            i += 2;
        }
        return Bytes.of(bytes.toByteArray());
    }

    private static int digit(String text, int at) throws BadRequestException {
        int digit = at < text.length() ? Character.digit(text.charAt(at), 16) : -1;
        if (digit < 0) {
            throw BadRequestException.invalid("a percent sign in the URL is not followed by two hexadecimal digits");
        }
        return digit;
    }
}
