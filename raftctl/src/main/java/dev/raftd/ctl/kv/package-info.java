/// The larger steps of the commands that read and write keys: reads at a past revision or time, pages of history, the input of a transaction,
/// and decoded output.
///
/// Only [DecodedOutput] and [DiffOutput] use [dev.raftd.ctl.kubernetes], so a plain `get` does not load the decoder.
///
/// Threads: runs on the command's thread.
@NullMarked
package dev.raftd.ctl.kv;

import org.jspecify.annotations.NullMarked;
