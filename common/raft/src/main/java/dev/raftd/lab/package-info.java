/// Runs a Raft group in one thread, driven by data files. The files list commands and expected output in etcd-io/raft's test language.
///
///     file ── DataDriven ──> Directive ──> Suite (interaction, quorum, confchange) ──> text
///                                └── expected text ──────────────────────────────────── = ? ──> FileResult
///     LabRunner: runs files and directories, prints differences and totals, or rewrites the files
///     Lab: runs single directives with undo; NodeState and LabEvent describe the state for diagrams
///
/// 1. Each file runs in a new suite, whose state lasts for all its directives.
/// 2. Unexpected output aborts the file, because later directives would start from the wrong state.
/// 3. Partitions, crashes and reads are this project's own commands (`LabFaults`); all others print the same output as etcd's runner.
/// 4. Command errors are part of the output. A [TestFailureException] or a broken invariant aborts the file instead.
///
/// The lab uses no threads, clocks or randomness. Only `LabRunner` reads and writes files.
///
/// Threads: confined to one thread.
@NullMarked
package dev.raftd.lab;

import org.jspecify.annotations.NullMarked;
