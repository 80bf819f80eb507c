package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.kv.EncodedList.ItemFormat;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// A role.
///
/// @param permissions sorted by key; those with the same key are in the order in which they were granted
public record AuthRole(String name, EncodedList<KeyPermission> permissions) {
    private static final ItemFormat<KeyPermission> FORMAT = new ItemFormat<>(Comparator.comparing(KeyPermission::key), AuthCodec::item);

    public AuthRole(String name, List<KeyPermission> permissions) {
        this(name, EncodedList.of(FORMAT, permissions));
    }

    /// Replaces the permission for the same range, or else adds one. A role from etcd can have duplicates, and loses all of them here.
    AuthRole with(KeyPermission granted) {
        return new AuthRole(name, permissions.distinct().withRank(granted, sameKey -> {
            Stream<KeyPermission> replaced = sameKey.stream().map(old -> old.hasRange(granted.key(), granted.rangeEnd()) ? granted : old);
            return Stream.concat(replaced, Stream.of(granted)).distinct().toList();
        }));
    }

    AuthRole without(Bytes key, Bytes rangeEnd) {
        KeyPermission probe = new KeyPermission(KeyPermission.Type.READ, key, rangeEnd);
        return new AuthRole(name,
                permissions.withRank(probe, sameKey -> sameKey.stream().filter(old -> !old.hasRange(key, rangeEnd)).toList()));
    }
}
