/// Says what is wrong with a member, and what follows from that on every surface.
///
///     a detector ── raise, clear ──> Conditions ──> MemberCondition (facts) ──> Effects: requests, votes, probes, etcd's API, severity
///                                                            └───────────────> AlarmText: the alarm in the status, with kind and facts
///
/// A new condition needs a record in `MemberCondition`, a row in `Effects`, a case in `AlarmText`, and its detector. Later releases add
/// conditions, so a switch in another program needs a default.
///
/// 1. A condition ends when its cause ends. If the member cannot continue in place, it exits with a status that its service manager
///    restarts. Only a verdict about the data stays, and its alarm names the command that ends it.
/// 2. Harmless work raises nothing. A member serves while its open files are those that a restart would find.
/// 3. One member's claim never stops a majority that has acknowledged writes.
/// 4. A member reports only its own faults as its own, because tools replace the machine that etcd's API names.
/// 5. If no member serves, the severity is critical.
/// 6. A member's own reason comes before a guess about the network.
///
/// Threads: `Conditions` is thread-safe; everything else is immutable.
@NullMarked
package dev.raftd.condition;

import org.jspecify.annotations.NullMarked;
