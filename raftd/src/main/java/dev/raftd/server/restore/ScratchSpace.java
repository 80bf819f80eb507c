package dev.raftd.server.restore;

import dev.raftd.server.storage.Disk;
import java.util.function.Supplier;

/// What a replay may use.
///
/// @param directory     opens the directory for the temporary file
/// @param reservedBytes the space that must stay free in that directory
/// @param indexBytesMax the size that the store's index may reach in the heap
/// @param advice        the next step if one of them is not enough
public record ScratchSpace(Supplier<Disk> directory, long reservedBytes, long indexBytesMax, String advice) {
    /// For a command that has its process to itself.
    public static ScratchSpace unlimited(Supplier<Disk> directory) {
        return new ScratchSpace(directory, 0, Long.MAX_VALUE, "choose another directory with --temp-dir");
    }
}
