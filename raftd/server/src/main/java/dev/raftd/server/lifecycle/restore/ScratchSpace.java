package dev.raftd.server.lifecycle.restore;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.memory.SpareStore;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import java.util.function.Supplier;

/// What a replay may use.
///
/// @param directory     opens the directory for the temporary file
/// @param reservedBytes the space that must stay free in that directory
/// @param heap          lends the memory for the store's index
/// @param advice        the next step if one of them is not enough
public record ScratchSpace(Supplier<Disk> directory, long reservedBytes, SpareStore heap, String advice) {
    /// For a command that has its process to itself.
    public static ScratchSpace unlimited(Supplier<Disk> directory) {
        return new ScratchSpace(directory, 0, new SpareStore(Long.MAX_VALUE), "choose another directory with --temp-dir");
    }

    /// Borrows the memory for an index that has reached this size.
    void requireHeap(long indexBytes) throws RecoveryException {
        if (!heap.tryResizeReplay(indexBytes)) {
            throw new RecoveryException(RecoveryException.RecoveryFault.NO_ROOM,
                    "the index of the replayed store needs more than " + (heap.replayBytesMax() >> 20) + " MiB of memory; " + advice);
        }
    }
}
