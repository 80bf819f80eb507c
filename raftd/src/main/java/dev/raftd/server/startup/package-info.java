/// Finds out how a member starts: its cluster, its addresses and its files. Runs the rules of `repair` and `recovery` with real sockets.
///
/// 1. A start that fails on an address or on the list of members leaves the data directory as it is.
///
/// Threads: `main`. A running member also asks `SelfRepairStart` and `RecoveryAdvisor` about the other members.
@NullMarked
package dev.raftd.server.startup;

import org.jspecify.annotations.NullMarked;
