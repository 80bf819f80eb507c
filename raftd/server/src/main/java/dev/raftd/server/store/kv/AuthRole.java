package dev.raftd.server.store.kv;

import java.util.Comparator;
import java.util.List;

/// A role.
///
/// @param permissions sorted by key; those with the same key are in the order in which they were granted
public record AuthRole(String name, List<KeyPermission> permissions) {
    public AuthRole {
        permissions = permissions.stream().sorted(Comparator.comparing(KeyPermission::key)).toList();
    }
}
