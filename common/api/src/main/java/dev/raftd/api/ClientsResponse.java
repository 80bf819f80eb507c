package dev.raftd.api;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The heaviest clients and key prefixes of a period, heaviest first. Each member counts the requests that clients sent to it.
///
/// A member keeps only a fixed number of rows. The sums of a row are never too high, and its [Load#weight] is at most `weightError` too low.
///
/// @param members       the members whose counts are included
/// @param missing       the members that were asked, but did not answer
/// @param coveredMillis length of the period; shorter than requested if the members started recently
/// @param total         all requests, including those of clients and prefixes that are not listed
/// @param openWatches   all watches that are open now
/// @param prefixes      only those that the caller may read
/// @param hotKeys       the keys with the most failed compares; only those that the caller may read
/// @param partial       whether the caller may read only some keys, so that prefixes and keys may be hidden
public record ClientsResponse(List<Long> members, List<Long> missing, long coveredMillis, Load total, long openWatches, long weightError,
        List<ClientLoad> clients, List<PrefixLoad> prefixes, List<HotKey> hotKeys, boolean partial) {
    public ClientsResponse {
        members = List.copyOf(members);
        missing = List.copyOf(missing);
        clients = List.copyOf(clients);
        prefixes = List.copyOf(prefixes);
        hotKeys = List.copyOf(hotKeys);
    }

    /// @param openWatches the client's watches that are open now
    /// @param prefix      where most of its load went; null if it named no key, or the caller may not read the prefix
    /// @param lastError   the code of its newest error; null for none
    /// @param watchedPrefix where most of its open watches are; null like `prefix`
    public record ClientLoad(ClientId client, Load load, long openWatches, @Nullable Bytes prefix, @Nullable String lastError,
            @Nullable Bytes watchedPrefix) {}

    /// @param prefix see [KeyPrefixes#of]
    /// @param client who caused most of its load
    public record PrefixLoad(Bytes prefix, Load load, ClientId client) {}

    /// @param client  whose compares failed most often
    /// @param clients a lower bound of the number of clients whose compares failed
    public record HotKey(Bytes key, long failedCompares, ClientId client, int clients) {
        private HotKey withoutKey() {
            return new HotKey(Bytes.EMPTY, failedCompares, client, clients);
        }
    }

    /// Without the prefixes and keys that a caller may not read.
    public ClientsResponse restricted(Predicate<Bytes> mayReadPrefix, Predicate<Bytes> mayReadKey) {
        return new ClientsResponse(members, missing, coveredMillis, total, openWatches, weightError,
                clients.stream().map(row -> new ClientLoad(row.client, row.load, row.openWatches, visible(row.prefix, mayReadPrefix),
                        row.lastError, visible(row.watchedPrefix, mayReadPrefix))).toList(),
                prefixes.stream().filter(row -> mayReadPrefix.test(row.prefix)).toList(),
                hotKeys.stream().filter(row -> mayReadKey.test(row.key)).toList(), !mayReadPrefix.test(Bytes.EMPTY));
    }

    /// Like [#restricted], but keeps the hottest key's counts, which the diagnosis needs. If that key is hidden, it is empty.
    public ClientsResponse masked(Predicate<Bytes> mayReadPrefix, Predicate<Bytes> mayReadKey) {
        ClientsResponse shown = restricted(mayReadPrefix, mayReadKey);
        return new ClientsResponse(members, missing, coveredMillis, total, openWatches, weightError, shown.clients, shown.prefixes,
                hotKeys.isEmpty() || mayReadKey.test(hotKeys.getFirst().key) ? shown.hotKeys : List.of(hotKeys.getFirst().withoutKey()),
                shown.partial);
    }

    private static @Nullable Bytes visible(@Nullable Bytes prefix, Predicate<Bytes> mayRead) {
        return prefix != null && mayRead.test(prefix) ? prefix : null;
    }

    /// A count of the period as a rate.
    public double perSecond(long count) {
        return coveredMillis == 0 ? 0 : 1000.0 * count / coveredMillis;
    }
}
