/// Prints tables for people and JSON for programs, and keeps control characters away from the terminal.
///
///     record ──┬─ table ──> TextTable      ──> Printable ──> LineOutput
///              └─ json  ──> JsonOutput ──> Printable ──> LineOutput
///
/// 1. Keys, values and text from servers pass through [Printable], which escapes control characters. The only exception is output that the
///    user requested as raw bytes.
/// 2. Tables and JSON are built from the same record. JSON contains every field; a table contains only what fits.
/// 3. [LineOutput] prints colour only if the user wants it.
/// 4. [LineOutput#message] wraps only on a screen, and never inside a key, a value or a command. Data goes through [LineOutput#line].
///
/// This package does not depend on commands.
///
/// [Paragraph] wraps text itself, because picocli's `Help.TextTable` damages what users paste. It breaks a URL after a colon or a dot, even
/// in a command with no-break spaces, and cuts a key that is longer than a line. It also reads `@|bold x|@` in a key as markup, and throws
/// on an unknown style or on a word of emoji that is longer than a line.
///
/// Threads: several threads may use a [LineOutput]; lines are never interleaved. The other types are immutable or confined to one thread.
@NullMarked
package dev.raftd.ctl.output;

import org.jspecify.annotations.NullMarked;
