/// Invariant checks, and the text form of member ids. Used by every part of the project.
///
///     Invariant.check ── fails ──> InvariantError ──> the member halts
///     MemberIds.member(3) ──> "member 3"
///
/// 1. A check has no side effect except its error.
///
/// This package knows nothing about Raft.
///
/// Threads: stateless.
@NullMarked
package dev.raftd;

import org.jspecify.annotations.NullMarked;
