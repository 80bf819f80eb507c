/// The daemon: its configuration, and the order in which its components start and stop.
///
///     RaftdConfig ──> Raftd ── opens ──> storage, replica, transport, http
///
/// 1. The disk is opened first at startup. The client port is closed first at shutdown.
/// 2. Each reason for termination has its own [ExitStatus].
///
/// This package only connects the components and contains no other logic.
///
/// Threads: `main` starts the member and waits; a shutdown hook stops it.
@NullMarked
package dev.raftd.server;

import org.jspecify.annotations.NullMarked;
