/// The seam to the operating system. No other code reads the kernel's files or asks for the system's name.
///
/// Threads: everything here is thread-safe.
@NullMarked
package dev.raftd.system;

import org.jspecify.annotations.NullMarked;
