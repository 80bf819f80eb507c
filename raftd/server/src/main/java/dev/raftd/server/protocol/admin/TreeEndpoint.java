package dev.raftd.server.protocol.admin;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyPrefixes;
import dev.raftd.api.TreeResponse;
import dev.raftd.api.TreeResponse.TreeEntry;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.access.gate.KeyView;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.Query;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.RangeQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Lists one level of the keys, like a directory. It skips the keys inside each folder, so the cost depends only on the number of entries.
final class TreeEndpoint {
    /// A longer `next` is shortened, because it must fit into a URL.
    private static final int NEXT_BYTES_MAX = 1 << 10;

    private final ObjectWriter writer = JsonBodies.writer(TreeResponse.class);
    private final Gate gate;
    private final int entriesMax;
    private final long bytesMax;

    TreeEndpoint(Gate gate, HttpConfig.HttpLimits limits) {
        this.gate = gate;
        entriesMax = limits.counts().items().rangeKeysMax();
        bytesMax = limits.sizes().rangeBytesMax();
    }

    void list(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query("prefix", "from", "limit", "serializable", "readable");
        Bytes prefix = Objects.requireNonNullElse(query.bytes("prefix"), Bytes.EMPTY);
        KeyRange all = KeyRange.prefix(prefix);
        Bytes from = Objects.requireNonNullElse(query.bytes("from"), all.from());
        if (!all.contains(from)) {
            throw query.invalidValue("from", "a key that starts with the prefix");
        }
        int limit = query.limit("limit", entriesMax, entriesMax);
        boolean serializable = query.flag("serializable");
        Reply<KeyView> reply = exchange.reply((KeyView store) -> exchange.respond(JsonBodies.MEDIA_TYPE, store.holding(out -> {
            out.pace();
            writer.writeValue(out, list(store, prefix, from, limit));
        })));
        if (query.flag("readable")) {
            gate.keys().readPermitted(exchange.caller(), all, serializable, reply);
        } else {
            gate.keys().read(exchange.caller(), all, serializable, reply);
        }
    }

    private TreeResponse list(KeyView store, Bytes prefix, Bytes from, int limit) {
        KeyRange all = KeyRange.prefix(prefix);
        List<TreeEntry> entries = new ArrayList<>();
        long bytes = 0;
        Bytes unlisted = from;
        Bytes key = firstKey(store, all, unlisted);
        while (key != null && entries.size() < limit && bytes < bytesMax) {
            Bytes folder = folder(prefix, key);
            KeyRange covered = folder == null ? KeyRange.of(key) : KeyRange.prefix(folder);
            entries.add(folder == null ? new TreeEntry(key, false, 1) : new TreeEntry(folder, true, count(store, covered)));
            bytes += key.size();
            unlisted = covered.to();
            key = firstKey(store, all, unlisted);
        }
        boolean isPartial = !store.partsOf(all).equals(List.of(all));
        return new TreeResponse(store.revision(), entries, key == null ? null : shortened(key, unlisted), isPartial);
    }

    private static long count(KeyView store, KeyRange keys) {
        return store.partsOf(keys).stream().mapToLong(part -> store.range(RangeQuery.of(part).countOnly()).count()).sum();
    }

    private static @Nullable Bytes firstKey(KeyView store, KeyRange all, Bytes from) {
        List<Bytes> found = new ArrayList<>(1);
        for (KeyRange part : store.partsOf(new KeyRange(from, all.to()))) {
            store.scan(RangeQuery.of(part).keysOnly().limit(1)).forEach(version -> found.add(version.key()));
            if (!found.isEmpty()) {
                return found.getFirst();
            }
        }
        return null;
    }

    /// The beginning of a long key, with enough bytes that it does not sort before `lowest`.
    private static Bytes shortened(Bytes key, Bytes lowest) {
        int mismatch = Arrays.mismatch(key.array(), lowest.array());
        int size = Math.max(NEXT_BYTES_MAX, mismatch + 1);
        return mismatch < 0 || size >= key.size() ? key : Bytes.of(Arrays.copyOf(key.array(), size));
    }

    /// Null if the key is directly under the prefix. As in [KeyPrefixes], a leading separator does not end a folder.
    private static @Nullable Bytes folder(Bytes prefix, Bytes key) {
        byte[] bytes = key.array();
        for (int i = Math.max(1, prefix.size()); i < bytes.length; i++) {
            if (KeyPrefixes.isSeparator(bytes[i])) {
                return Bytes.of(Arrays.copyOf(bytes, i + 1));
            }
        }
        return null;
    }
}
