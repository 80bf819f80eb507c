/// Reads the text that users write: configuration files, scripts, transactions, imports and arguments. [PrintedCommand] quotes the
/// commands that users paste, and [DurationText] formats durations.
///
///     String yaml = TextInput.decode(bytes, "etcd.yml");
///     try (TextInput script = TextInput.ofScript(System.in, "standard input")) {
///         String line = script.readLine();
///     }
///
/// 1. A byte order mark decides the encoding: UTF-8, UTF-16 or UTF-32. Text without one is UTF-8. The mark is not part of the text.
/// 2. Invalid bytes are never replaced. The reader throws [InvalidTextException] with their line, as soon as it has read them.
/// 3. The reader waits for more bytes only if it cannot return a character without them, so it works on an interactive pipe.
///
/// The JDK decodes the bytes and splits the lines. [StrictReader] calls the decoder itself, because `InputStreamReader` does not tell where
/// in a block the invalid bytes are, so its error could not name the line.
///
/// Threads: a reader is confined to one thread.
@NullMarked
package dev.raftd.text;

import org.jspecify.annotations.NullMarked;
