package dev.raftd.server.protocol.rest;

import dev.raftd.server.protocol.http.BadRequestException;
import org.jspecify.annotations.Nullable;

/// Formats and parses lease ids: hexadecimal, as in etcd's tools.
final class LeaseIds {
    private LeaseIds() {}

    static String text(long id) {
        return Long.toHexString(id);
    }

    /// @param defaultValue returned if `text` is null
    static long parse(@Nullable String text, long defaultValue) throws BadRequestException {
        if (text == null) {
            return defaultValue;
        }
        try {
            long id = text.length() > 16 || text.startsWith("+") || text.startsWith("-") ? 0 : Long.parseUnsignedLong(text, 16);
            if (id != 0) {
                return id;
            }
        } catch (NumberFormatException e) {
            // reported below like any other invalid id
        }
        throw BadRequestException
                .invalid("lease id " + BadRequestException.quoted(text) + " is invalid; it must be 1 to 16 hexadecimal digits, not all 0");
    }
}
