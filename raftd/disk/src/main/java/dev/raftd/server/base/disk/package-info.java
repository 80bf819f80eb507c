/// A member's only way to its data, so that the simulation can replace every operation.
///
/// A [Disk] is one directory, and a [DiskFile] is an open file in it. [RealDisk] implements both with the file system. A failed operation
/// throws [DiskException], and data that a member cannot use throws [StorageException].
///
/// Threads: none of its own. [RealDisk] is thread-safe.
@NullMarked
package dev.raftd.server.base.disk;

import org.jspecify.annotations.NullMarked;
