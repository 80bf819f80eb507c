package dev.raftd.server.access.accounting;

import dev.raftd.api.Bytes;
import dev.raftd.api.ClientId;
import dev.raftd.api.ClientsMerge;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.ClientsResponse.ClientLoad;
import dev.raftd.api.ClientsResponse.HotKey;
import dev.raftd.api.ClientsResponse.PrefixLoad;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.KeyPrefixes;
import dev.raftd.api.Load;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The requests of one period, by client and by prefix. Not thread-safe.
final class CountedPeriod {
    /// The size of the tables that find the main prefix of a client, and the main client of a prefix or key.
    static final int PARTNERS = 2;

    /// The load of a client with its prefixes, or the load of a prefix or key with its clients.
    private static final class Account<P> {
        final HeavyHitters<P, Boolean> partners = HeavyHitters.ofKeys(PARTNERS);
        Load load = Load.NONE;
        @Nullable
        ErrorCode lastError;

        void add(Load more, @Nullable P partner) {
            load = load.plus(more);
            if (partner != null) {
                partners.add(partner, more.weight());
            }
        }

        P mainPartner() {
            return Objects.requireNonNull(partners.heaviest());
        }
    }

    private final HeavyHitters<ClientId, Account<Bytes>> clients = new HeavyHitters<>(ClientsMerge.ROWS_MAX, Account::new);
    private final HeavyHitters<Bytes, Account<ClientId>> prefixes = new HeavyHitters<>(ClientsMerge.ROWS_MAX, Account::new);
    private final HeavyHitters<Bytes, Account<ClientId>> contended = new HeavyHitters<>(ClientsMerge.EXTRA_ROWS_MAX, Account::new);
    private Load total = Load.NONE;

    void add(ClientId client, @Nullable Bytes key, Load load, @Nullable ErrorCode error) {
        total = total.plus(load);
        Bytes prefix = key == null ? null : KeyPrefixes.of(key);
        Account<Bytes> account = clients.add(client, load.weight());
        account.add(load, prefix);
        if (error != null) {
            account.lastError = error;
        }
        if (prefix != null) {
            prefixes.add(prefix, load.weight()).add(load, client);
        }
        if (key != null && load.failedCompares() > 0) {
            contended.add(shortened(key), load.failedCompares()).add(load, client);
        }
    }

    private static Bytes shortened(Bytes key) {
        return key.size() <= KeyPrefixes.SIZE_MAX ? key : Bytes.of(Arrays.copyOf(key.array(), KeyPrefixes.SIZE_MAX));
    }

    /// For a client that spreads its load over many prefixes, such as `job:17:` and `job:18:`, the part that they share.
    private static @Nullable Bytes mainPrefix(HeavyHitters<Bytes, Boolean> prefixes) {
        Bytes heaviest = prefixes.heaviest();
        if (heaviest == null || prefixes.hasClearHeaviest()) {
            return heaviest;
        }
        Bytes shared = prefixes.rows().stream().map(row -> row.key).reduce(heaviest, KeyPrefixes::shared);
        return shared.isEmpty() ? null : shared;
    }

    ClientsResponse report(long member, long coveredMillis) {
        return new ClientsResponse(List.of(member), List.of(), coveredMillis, total, 0, Math.max(clients.error(), prefixes.error()),
                clients.rows().stream().map(row -> new ClientLoad(row.key, row.value.load, 0, mainPrefix(row.value.partners),
                        row.value.lastError == null ? null : row.value.lastError.toString(), null)).toList(),
                prefixes.rows().stream().map(row -> new PrefixLoad(row.key, row.value.load, row.value.mainPartner())).toList(),
                contended.rows().stream().map(
                        row -> new HotKey(row.key, row.value.load.failedCompares(), row.value.mainPartner(),
                                row.value.partners.rows().size()))
                        .toList(),
                false);
    }
}
