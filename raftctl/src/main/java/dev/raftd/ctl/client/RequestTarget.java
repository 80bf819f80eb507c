package dev.raftd.ctl.client;

import dev.raftd.api.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// Builds the path and query of an HTTP request. Percent-encodes path segments and query parameters, which may contain any bytes.
public final class RequestTarget {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final String UNRESERVED = "-._~";

    private final StringBuilder text;
    private boolean hasQuery;

    public RequestTarget(String path) {
        this.text = new StringBuilder(path);
    }

    public RequestTarget segment(Bytes bytes) {
        text.append('/');
        encode(bytes.array());
        return this;
    }

    public RequestTarget segment(String segment) {
        return segment(Bytes.utf8(segment));
    }

    public RequestTarget parameter(String name, Bytes value) {
        text.append(hasQuery ? '&' : '?').append(name).append('=');
        hasQuery = true;
        encode(value.array());
        return this;
    }

    public RequestTarget parameter(String name, Object value) {
        return parameter(name, Bytes.of(value.toString().getBytes(StandardCharsets.US_ASCII)));
    }

    /// Adds `name=true` if the flag is set.
    public RequestTarget flag(String name, boolean isSet) {
        return isSet ? parameter(name, true) : this;
    }

    private void encode(byte[] bytes) {
        for (byte b : bytes) {
            char c = (char) (b & 0xff);
            if (c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || UNRESERVED.indexOf(c) >= 0) {
                text.append(c);
            } else {
                HEX.toHexDigits(text.append('%'), b);
            }
        }
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
