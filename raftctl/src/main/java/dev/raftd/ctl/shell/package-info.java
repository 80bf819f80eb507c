/// Reads lines from a terminal or a script, and runs them as commands. Used by the interactive shell, `lab` and `replay`.
///
///     terminal ──> Repl (JLine) ── line ──> Shell's LineInterpreter ──> ShellWords ──> CommandRunner (the command tree) ──> exit status
///                   │  └─ completion ─────> WordCompleter ──> command model, members, keys
///                   └─ prompt ────────────> ClusterLookup ── /v1/status ──> the connected member
///
/// 1. The shell splits a line like a POSIX shell: it supports quotes and backslashes, but no expansion.
/// 2. The prompt and completion send requests to the cluster with short timeouts.
/// 3. Ctrl-C cancels the current line or command, never the shell.
///
/// `lab` and `replay` complete words with JLine's `DefaultParser`. The shell uses [ShellWords], because that parser does not follow POSIX
/// and would silently change values: it keeps the quotes of `--password='a b'`, reads `'it'\''s'` as `it''s'`, cuts `http://h/a#b` at
/// the `#`, and takes `'C:\dir\'` for an open quote. It also completes the key `{"a":1}` without quoting it.
///
/// This package does not depend on individual commands.
///
/// Threads: the thread that calls [Repl] reads and runs lines. Requests for the prompt and completion run on virtual threads. The
/// terminal's signal thread runs [Interrupts#fire].
@NullMarked
package dev.raftd.ctl.shell;

import org.jspecify.annotations.NullMarked;
