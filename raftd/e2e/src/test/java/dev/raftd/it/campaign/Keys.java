package dev.raftd.it.campaign;

import dev.raftd.api.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicIntegerArray;

/// The keys that clients use. Each slot has one current key, which a few clients share for a limited number of operations: the
/// linearizability check takes longer the more operations of a key overlap. Thread-safe.
final class Keys {
    private static final int SLOTS = 15;
    private static final int CLIENTS_PER_SLOT = 4;
    private static final int OPERATIONS_PER_KEY = 400;

    private final AtomicIntegerArray used = new AtomicIntegerArray(SLOTS);
    private final Set<Bytes> all = new ConcurrentSkipListSet<>();

    /// The slots of a client.
    static List<Integer> slots(int client, int clients) {
        List<Integer> slots = new ArrayList<>();
        for (int slot = 0; slot < SLOTS; slot++) {
            if (Math.floorMod(client - slot * CLIENTS_PER_SLOT, clients) < CLIENTS_PER_SLOT) {
                slots.add(slot);
            }
        }
        return slots;
    }

    Bytes next(int slot) {
        Bytes key = Bytes.utf8("k" + slot + "-" + used.getAndIncrement(slot) / OPERATIONS_PER_KEY);
        all.add(key);
        return key;
    }

    /// All keys that were used.
    Set<Bytes> all() {
        return all;
    }
}
