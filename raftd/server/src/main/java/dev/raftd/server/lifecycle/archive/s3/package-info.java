/// Keeps an archive's files in an S3 bucket.
///
///     S3Target ─> S3Upload, S3Download ─> S3Client: keys, region and retries ─> S3Connection: signed requests to one server
///
/// 1. A file is missing, or a folder empty, only if S3 says so in a complete document.
/// 2. An upload creates a file only if it does not exist yet.
/// 3. No request follows a redirect.
///
/// Threads: daemon threads named `s3` run the requests, and `s3-role` renews temporary keys. [S3Target] is thread-safe. An upload or a
/// download is confined to one thread.
@NullMarked
package dev.raftd.server.lifecycle.archive.s3;

import org.jspecify.annotations.NullMarked;
