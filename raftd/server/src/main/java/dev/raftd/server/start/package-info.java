/// The daemon's wiring: connects the components, and starts and stops them in one order.
///
///     start ──> files ── components ── ports ── threads ── tasks ── clients
///               files ── components ── ports ── threads ── tasks ── clients <── stop
///
/// 1. A signal, a removal and a failed start undo the same steps, in reverse order.
/// 2. This package decides nothing. `startup` decides how a member starts, and `upkeep` has its periodic work.
///
/// Threads: `main` starts the member and waits; a shutdown hook or `removed` stops it.
@NullMarked
package dev.raftd.server.start;

import org.jspecify.annotations.NullMarked;
