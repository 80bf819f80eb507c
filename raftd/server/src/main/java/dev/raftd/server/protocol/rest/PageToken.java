package dev.raftd.server.protocol.rest;

import dev.raftd.api.Bytes;
import dev.raftd.server.access.gate.KeyView;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.RangeQuery;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The position after a page of keys, short enough for a URL even if the keys are not.
///
///     KEY                     the last key of the page, without the requested prefix
///     START.COUNT.REVISION    for a long key: its first bytes, and its position among the keys that start with them at that revision
///
/// Keys are in Base64, because percent-encoding could triple their length.
///
/// @param start    the last key, or its first bytes if it is long
/// @param count    number of requested keys that begin with `start`, up to and including the last key; 0 if `start` is the whole key
/// @param revision the revision to which the count applies; 0 if there is no count
record PageToken(Bytes start, long count, long revision) {
    private static final int START_BYTES = 1 << 10;
    private static final Pattern TEXT = Pattern.compile("([\\w-]*)(?:\\.([1-9]\\d{0,17})\\.([1-9]\\d{0,17}))?");

    /// The position after a key.
    static PageToken of(Bytes prefix, Bytes last, KeyView store, long revision) {
        if (last.size() <= prefix.size() + START_BYTES) {
            return new PageToken(last, 0, 0);
        }
        Bytes start = Bytes.of(Arrays.copyOf(last.array(), prefix.size() + START_BYTES));
        RangeQuery keys = RangeQuery.of(store.partsOf(new KeyRange(start, KeyRange.after(last))).getFirst()).at(revision).countOnly();
        return new PageToken(start, store.range(keys).count(), revision);
    }

    String text(Bytes prefix) {
        String rest = Base64.getUrlEncoder().withoutPadding()
                .encodeToString(Arrays.copyOfRange(start.array(), prefix.size(), start.size()));
        return count == 0 ? rest : rest + "." + count + "." + revision;
    }

    /// Returns null for the first page.
    static @Nullable PageToken parse(Bytes prefix, @Nullable String text) throws BadRequestException {
        if (text == null) {
            return null;
        }
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw invalid(text);
        }
        byte[] rest;
        try {
            rest = Base64.getUrlDecoder().decode(parts.group(1));
        } catch (IllegalArgumentException e) {
            throw invalid(text);
        }
        byte[] start = Arrays.copyOf(prefix.array(), prefix.size() + rest.length);
        System.arraycopy(rest, 0, start, prefix.size(), rest.length);
        boolean hasCount = parts.group(2) != null;
        return new PageToken(Bytes.of(start), hasCount ? Long.parseLong(parts.group(2)) : 0, hasCount ? Long.parseLong(parts.group(3)) : 0);
    }

    private static BadRequestException invalid(String text) {
        return BadRequestException.invalid(
                "parameter page is " + BadRequestException.quoted(text) + "; use the value of \"next\" from the previous page");
    }

    /// The revision at which to read the next page.
    ///
    /// @param requested the revision in the request, 0 for the current one
    long revision(long requested) {
        return count == 0 ? requested : revision;
    }

    /// The last key of the previous page.
    Bytes lastKey(KeyView store) {
        // the requested range can begin or end among the keys that share the start
        List<KeyRange> counted = count == 0 ? List.of() : store.partsOf(KeyRange.prefix(start));
        return counted.isEmpty() ? start : store.key(counted.getFirst(), revision, count);
    }
}
