package dev.raftd.ctl.view;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/// Looks up strings in nested CBOR maps (RFC 8949). Supports only definite lengths, which are all that Kubernetes writes. Confined to one
/// thread.
final class CborDocument {
    private static final int BYTE_STRING = 2;
    private static final int TEXT_STRING = 3;
    private static final int ARRAY = 4;
    private static final int MAP = 5;
    private static final int TAG = 6;
    /// From this value on, the low bits of an item's first byte give the size of its argument: 1, 2, 4 or 8 bytes.
    private static final int ARGUMENT_FOLLOWS = 24;
    private static final int ARGUMENT_OF_8_BYTES = 27;

    private final byte[] bytes;
    private final int start;
    private int offset;

    /// @param argument the size of a string, or the number of elements or pairs
    private record Head(int majorType, long argument) {
        boolean isString() {
            return majorType == BYTE_STRING || majorType == TEXT_STRING;
        }
    }

    CborDocument(byte[] bytes, int start) {
        this.bytes = bytes;
        this.start = start;
    }

    /// The string under a path of map keys; empty if a key is missing.
    ///
    /// @throws IOException if the document is malformed, or has other types on the path
    String text(String... path) throws IOException {
        offset = start;
        for (String key : path) {
            if (!seek(key)) {
                return "";
            }
        }
        return string();
    }

    private boolean seek(String key) throws IOException {
        Head map = head();
        if (map.majorType != MAP) {
            throw new IOException("expected a map");
        }
        for (int pairs = count(map); pairs > 0; pairs--) {
            if (string().equals(key)) {
                return true;
            }
            skipItem();
        }
        return false;
    }

    private String string() throws IOException {
        Head head = head();
        if (!head.isString()) {
            throw new IOException("expected a string");
        }
        int size = count(head);
        offset += size;
        return new String(bytes, offset - size, size, StandardCharsets.UTF_8);
    }

    /// Counts the nested items instead of recursing, so that deep nesting cannot overflow the stack.
    private void skipItem() throws IOException {
        for (long pending = 1; pending > 0; pending--) {
            Head head = head();
            if (head.isString()) {
                offset += count(head);
            } else if (head.majorType == ARRAY || head.majorType == MAP) {
                pending += (head.majorType == MAP ? 2L : 1L) * count(head);
            } else if (head.majorType == TAG) {
                pending++;
            }
        }
    }

    private int count(Head head) throws IOException {
        if (head.argument < 0 || head.argument > bytes.length - offset) {
            throw new IOException("an item is longer than the document");
        }
        return (int) head.argument;
    }

    private Head head() throws IOException {
        int first = nextByte();
        int low = first & 0x1f;
        if (low > ARGUMENT_OF_8_BYTES) {
            throw new IOException("indefinite lengths are not supported");
        }
        long argument = low < ARGUMENT_FOLLOWS ? low : 0;
        for (int size = low < ARGUMENT_FOLLOWS ? 0 : 1 << (low - ARGUMENT_FOLLOWS); size > 0; size--) {
            argument = (argument << 8) | nextByte();
        }
        return new Head(first >> 5, argument);
    }

    private int nextByte() throws IOException {
        if (offset == bytes.length) {
            throw new IOException("the document is truncated");
        }
        return bytes[offset++] & 0xff;
    }
}
