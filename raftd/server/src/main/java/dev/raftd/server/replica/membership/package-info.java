/// The rules for membership changes: which change a leader accepts, when a learner is promoted, and when a removed member may shut down.
///
///     new ChangeRules(view, raft, isActive, lagMax, pending).assess(new MemberChange.Remove(3)).refusal()
///
/// 1. A change is accepted only if every intermediate and final configuration has a quorum of healthy voters; `force` overrides only this
///    rule.
/// 2. The intended role is stored with each member, so that any later leader completes the change: see [Promotions].
///
/// This package never proposes changes, never waits and keeps no requests.
///
/// Threads: confined to the raft loop, except for records, which are immutable.
///
/// ## Decisions
///
/// - *Force overrides only the health check.* A leader rejects a change that leaves fewer healthy voters than a quorum in any
///   intermediate or final configuration. Force cannot remove the last voter, reuse an id or a URL, or start a change while another is in
///   progress.
/// - *The URL of a new member is probed before the proposal.* Nothing should respond there yet. A response means that the URL is wrong,
///   which would otherwise be noticed only when the new member cannot be reached.
@NullMarked
package dev.raftd.server.replica.membership;

import org.jspecify.annotations.NullMarked;
