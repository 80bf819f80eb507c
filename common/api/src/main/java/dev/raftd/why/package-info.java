/// Diagnoses why an entry is not committed or applied, why there is no leader, or why reads wait, using evidence from the members that
/// answered.
///
///     Evidence of each member that answered ──┐
///     how the other requests failed ──────────┼─> Why.diagnose ─> Diagnosis: causes, quorum arithmetic, a reason for each voter, next step
///     the question ───────────────────────────┘                      │
///                                                                    └─ CauseCode ─> CausePages: meaning, symptoms, what to do
///
/// 1. Causes are sorted by urgency: a lost quorum comes before its consequences.
/// 2. Each code has a page.
/// 3. The same evidence always produces the same diagnosis.
///
/// This package sends no requests and reads no clock.
///
/// Threads: everything here is immutable.
@NullMarked
package dev.raftd.why;

import org.jspecify.annotations.NullMarked;
