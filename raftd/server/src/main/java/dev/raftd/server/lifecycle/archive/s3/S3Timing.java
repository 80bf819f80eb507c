package dev.raftd.server.lifecycle.archive.s3;

import java.time.Duration;

/// How long the S3 client waits.
///
/// @param silence    ends a request to a server that neither sends nor receives
/// @param call       ends a request to a server that is never silent for long, but does not finish either; a download then resumes
/// @param firstPause the longest pause before the first retry; it doubles with each further one
public record S3Timing(Duration silence, Duration call, Duration firstPause) {
    public static final S3Timing DEFAULT = new S3Timing(Duration.ofSeconds(15), Duration.ofMinutes(2), Duration.ofMillis(100));
}
