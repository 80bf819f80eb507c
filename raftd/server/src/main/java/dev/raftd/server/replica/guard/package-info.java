/// Notices that a running member has lost its directory or its data, or has moved to another address, and reacts to that.
///
/// The daemon creates these checks. They use a replica, which does not know them.
///
/// Threads: the checks run as periodic background tasks, and the transport's threads report what peers claim.
@NullMarked
package dev.raftd.server.replica.guard;

import org.jspecify.annotations.NullMarked;
