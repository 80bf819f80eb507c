package dev.raftd.server.access.accounting;

import dev.raftd.api.Bytes;
import dev.raftd.api.ClientId;
import dev.raftd.api.ClientsMerge;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.ClientsResponse.ClientLoad;
import dev.raftd.api.KeyPrefixes;
import dev.raftd.api.Load;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The exact number of open watches by client. A client has a row only while it has a watch, so the limit on watches bounds the table.
/// Thread-safe.
public final class OpenWatches {
    private static final class Watcher {
        final HeavyHitters<Bytes, Boolean> prefixes = HeavyHitters.ofKeys(CountedPeriod.PARTNERS);
        long watches;
    }

    private final Map<ClientId, Watcher> watchers = new HashMap<>();
    private long total;

    OpenWatches() {}

    public synchronized void opened(ClientId client, Bytes key) {
        Watcher watcher = watchers.computeIfAbsent(client, _ -> new Watcher());
        watcher.prefixes.add(KeyPrefixes.of(key), 1);
        watcher.watches++;
        total++;
    }

    /// Must be called once for each call of [#opened].
    public synchronized void closed(ClientId client) {
        if (--Objects.requireNonNull(watchers.get(client)).watches == 0) {
            watchers.remove(client);
        }
        total--;
    }

    /// A period without length, to be merged with the counted ones.
    synchronized ClientsResponse report() {
        List<ClientLoad> rows = watchers.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.comparingLong((Watcher watcher) -> watcher.watches).reversed()))
                .limit(ClientsMerge.ROWS_MAX)
                .map(row -> new ClientLoad(row.getKey(), Load.NONE, row.getValue().watches, null, null, row.getValue().prefixes.heaviest()))
                .toList();
        return new ClientsResponse(List.of(), List.of(), 0, Load.NONE, total, 0, rows, List.of(), List.of(), false);
    }
}
