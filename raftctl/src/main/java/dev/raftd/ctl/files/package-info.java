/// The local files of commands: downloads and verifies snapshots, and reads recordings and exports.
///
///     member ──> FileDownload ──> temporary file ──> verifier ──> final name
///
/// A downloaded file gets its name only after it is complete, verified and synced.
///
/// Threads: runs on the command's thread.
@NullMarked
package dev.raftd.ctl.files;

import org.jspecify.annotations.NullMarked;
