package dev.raftd.api;

import dev.raftd.api.ClientsResponse.ClientLoad;
import dev.raftd.api.ClientsResponse.HotKey;
import dev.raftd.api.ClientsResponse.PrefixLoad;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adds up the counts of several members or periods.
public final class ClientsMerge {
    /// How many clients, and how many prefixes, are kept for their weight.
    public static final int ROWS_MAX = 64;
    /// How many hot keys are kept, and how many further clients for their open watches.
    public static final int EXTRA_ROWS_MAX = 16;

    private ClientsMerge() {}

    /// The same period on several members.
    public static ClientsResponse ofMembers(List<ClientsResponse> parts, List<Long> missing) {
        return merge(parts, missing, parts.stream().mapToLong(ClientsResponse::coveredMillis).max().orElse(0));
    }

    /// Consecutive periods on one member, oldest first.
    public static ClientsResponse ofPeriods(List<ClientsResponse> parts) {
        return merge(parts, List.of(), sum(parts, ClientsResponse::coveredMillis));
    }

    private static ClientsResponse merge(List<ClientsResponse> parts, List<Long> missing, long coveredMillis) {
        List<ClientLoad> clients = rows(parts, ClientsResponse::clients, ClientLoad::client, ClientsMerge::client,
                row -> row.load().weight());
        List<PrefixLoad> prefixes = rows(parts, ClientsResponse::prefixes, PrefixLoad::prefix, ClientsMerge::prefix,
                row -> row.load().weight());
        List<HotKey> hotKeys = rows(parts, ClientsResponse::hotKeys, HotKey::key, ClientsMerge::hotKey, HotKey::failedCompares);
        long droppedWeight = Math.max(clients.size() > ROWS_MAX ? clients.get(ROWS_MAX).load().weight() : 0,
                prefixes.size() > ROWS_MAX ? prefixes.get(ROWS_MAX).load().weight() : 0);
        Stream<ClientLoad> watchers = clients.stream().skip(ROWS_MAX).filter(row -> row.openWatches() > 0)
                .sorted(Comparator.comparingLong(ClientLoad::openWatches).reversed()).limit(EXTRA_ROWS_MAX);
        return new ClientsResponse(
                parts.stream().flatMap(part -> part.members().stream()).distinct().sorted(Long::compareUnsigned).toList(),
                missing, coveredMillis, total(parts, ClientsResponse::total), sum(parts, ClientsResponse::openWatches),
                sum(parts, ClientsResponse::weightError) + droppedWeight,
                Stream.concat(clients.stream().limit(ROWS_MAX), watchers).toList(),
                prefixes.stream().limit(ROWS_MAX).toList(), hotKeys.stream().limit(EXTRA_ROWS_MAX).toList(),
                parts.stream().anyMatch(ClientsResponse::partial));
    }

    /// Combines the rows that have the same key, and sorts them by weight.
    private static <R, K> List<R> rows(List<ClientsResponse> parts, Function<ClientsResponse, List<R>> rowsOf, Function<R, K> key,
            Function<List<R>, R> combine, ToLongFunction<R> weight) {
        Map<K, List<R>> groups = parts.stream().flatMap(part -> rowsOf.apply(part).stream())
                .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toCollection(ArrayList::new)));
        return groups.values().stream().map(rows -> rows.size() == 1 ? rows.getFirst() : combine.apply(rows))
                .sorted(Comparator.comparingLong(weight).reversed()).toList();
    }

    private static ClientLoad client(List<ClientLoad> rows) {
        String lastError = rows.reversed().stream().map(ClientLoad::lastError).filter(Objects::nonNull).findFirst().orElse(null);
        return new ClientLoad(rows.getFirst().client(), total(rows, ClientLoad::load), sum(rows, ClientLoad::openWatches),
                heaviest(rows, ClientLoad::prefix, row -> row.load().weight()), lastError,
                heaviest(rows, ClientLoad::watchedPrefix, ClientLoad::openWatches));
    }

    private static PrefixLoad prefix(List<PrefixLoad> rows) {
        return new PrefixLoad(rows.getFirst().prefix(), total(rows, PrefixLoad::load),
                Objects.requireNonNull(heaviest(rows, PrefixLoad::client, row -> row.load().weight())));
    }

    private static HotKey hotKey(List<HotKey> rows) {
        int clients = Math.max(rows.stream().mapToInt(HotKey::clients).max().orElse(0),
                (int) rows.stream().map(HotKey::client).distinct().count());
        return new HotKey(rows.getFirst().key(), sum(rows, HotKey::failedCompares),
                Objects.requireNonNull(heaviest(rows, HotKey::client, HotKey::failedCompares)), clients);
    }

    private static <R, V> @Nullable V heaviest(List<R> rows, Function<R, @Nullable V> value, ToLongFunction<R> weight) {
        Map<V, Long> weights = new LinkedHashMap<>();
        for (R row : rows) {
            V candidate = value.apply(row);
            if (candidate != null) {
                weights.merge(candidate, weight.applyAsLong(row), Long::sum);
            }
        }
        return weights.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey).orElse(null);
    }

    private static <R> Load total(List<R> rows, Function<R, Load> load) {
        return rows.stream().map(load).reduce(Load.NONE, Load::plus);
    }

    private static <R> long sum(List<R> rows, ToLongFunction<R> value) {
        return rows.stream().mapToLong(value).sum();
    }
}
