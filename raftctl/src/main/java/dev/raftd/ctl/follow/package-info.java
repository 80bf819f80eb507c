/// Reads and changes the state of a copy for `raftctl follow`, and waits for the results.
///
/// A change is sent only once. If its outcome is unknown, [CopyChanges] looks for it in the status.
///
/// Threads: runs on the command's thread.
@NullMarked
package dev.raftd.ctl.follow;

import org.jspecify.annotations.NullMarked;
