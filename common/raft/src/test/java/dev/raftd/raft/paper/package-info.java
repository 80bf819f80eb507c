/// Tests for the statements of the Raft paper and thesis.
///
///     StoredState ──> Member (RawNode, disk, state machine) ──> PaperGroup (simulated network)
///
/// "Paper" is Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (extended version); "thesis" is Ongaro, Consensus:
/// Bridging Theory and Practice. Comments mention where etcd differs. The tests use no threads, clocks or random numbers, and do not
/// access the internals of the core: they only call [dev.raftd.raft.RawNode] and check Readys and messages.
@NullMarked
package dev.raftd.raft.paper;

import org.jspecify.annotations.NullMarked;
