/// Opens the text that users write: configuration files, scripts, transactions and imports.
///
///     String yaml = TextInput.decode(bytes, "etcd.yml");
///     try (TextInput script = TextInput.of(System.in, "standard input")) {
///         String line = script.readLine();
///     }
///
/// 1. A byte order mark decides the encoding: UTF-8, UTF-16 or UTF-32. Text without one is UTF-8. The mark is not part of the text.
/// 2. Invalid bytes are never replaced. The reader returns the text before them, and then throws [InvalidTextException] with the line.
/// 3. The reader waits for more bytes only if it cannot return a character without them, so it works on an interactive pipe.
///
/// Threads: a reader is confined to one thread.
@NullMarked
package dev.raftd.text;

import org.jspecify.annotations.NullMarked;
