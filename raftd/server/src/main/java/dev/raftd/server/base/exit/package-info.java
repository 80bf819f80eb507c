/// The exit statuses of `raftd`, and the exceptions with which any layer ends a command. `start.process` reports them.
///
/// Threads: none of its own.
@NullMarked
package dev.raftd.server.base.exit;

import org.jspecify.annotations.NullMarked;
