package dev.raftd.it.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/// Records the periods during which clients held a lock or led an election. Thread-safe.
final class LockHolders {
    /// Times are on this process's monotonic clock.
    ///
    /// @param token     fencing token
    /// @param fromNanos when the holder learned that it had the lock
    /// @param toNanos   when it released the lock, or the earliest time at which its lease may have expired
    record Holder(long token, long fromNanos, long toNanos) {}

    private final TreeMap<String, List<Holder>> byName = new TreeMap<>();

    synchronized void add(String name, Holder holder) {
        byName.computeIfAbsent(name, n -> new ArrayList<>()).add(holder);
    }

    synchronized int count(String name) {
        return byName.getOrDefault(name, List.of()).size();
    }

    /// Checks that each holder has a greater token than its predecessor and began after its predecessor's end.
    synchronized void requireExclusive() {
        byName.forEach((name, holders) -> {
            holders.sort(Comparator.comparingLong(Holder::token));
            for (int i = 1; i < holders.size(); i++) {
                Holder before = holders.get(i - 1);
                Holder next = holders.get(i);
                assertThat(next.token).as("fencing tokens of %s: %s and %s", name, before, next).isGreaterThan(before.token);
                assertThat(next.fromNanos).as("%s has two holders: %s and %s", name, before, next).isGreaterThanOrEqualTo(before.toNanos);
            }
        });
    }
}
