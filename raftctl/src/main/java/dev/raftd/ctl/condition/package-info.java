/// The expression language for `replay` breakpoints and `lab learn` tasks, such as `role == Leader && committed >= 100`.
///
///     text ──> Condition.parse(text, fields) ──> holds(subject)
///                                  └─ Field: how to read a value from the subject, and which values are allowed
///
/// 1. Breakpoints and tasks have the same syntax; only the fields differ.
/// 2. Every comparison with a missing value is false, including `!=`.
///
/// This package does not define fields. `lab` and `replay` define their own.
///
/// Threads: immutable.
@NullMarked
package dev.raftd.ctl.condition;

import org.jspecify.annotations.NullMarked;
