/// Lets both programs receive the signals that stop them, however they were started.
///
/// Threads: everything here is thread-safe.
@NullMarked
package dev.raftd.signal;

import org.jspecify.annotations.NullMarked;
