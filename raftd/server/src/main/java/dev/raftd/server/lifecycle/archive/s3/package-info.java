/// Keeps an archive's files in an S3 bucket.
///
///     S3Target ─> S3Upload, S3Download ─> S3Bucket: keys, region and retries ─> the AWS SDK ─> S3Connection: OkHttp
///
/// 1. A file is missing, or a folder empty, only if S3 says so in a complete document.
/// 2. An upload creates a file only if it does not exist yet.
/// 3. No request follows a redirect.
/// 4. The SDK gets its keys, region and endpoint from [S3Settings], so it never searches `~/.aws` or a metadata service.
///
/// The SDK forms, signs and parses the requests to S3 and STS, and parses the credentials file. These parts are ours:
///
/// - The HTTP client is OkHttp, which raftd ships anyway. The SDK's `url-connection-client` fails to log in at a proxy for an `https`
///   endpoint, and an interrupt does not end its requests. The SDK's rules for `NO_PROXY` know no networks.
/// - [S3Bucket] retries, because the SDK's retries cover neither a download that breaks, nor the keys, nor a page from a proxy.
/// - [S3TemporaryKeys] renews keys after half of their lifetime. The SDK's cache picks a random moment, up to two minutes before they
///   expire, and then asks a failing issuer again for each request.
/// - [S3PodIdentity] asks the agent. The SDK's provider prefers `AWS_CONTAINER_CREDENTIALS_RELATIVE_URI`, and with it a metadata service
///   that no variable names. It also fails on a token file that ends with a line break.
///
/// Threads: daemon threads named `s3` run the requests, and `s3-role` renews temporary keys. [S3Target] is thread-safe. An upload or a
/// download is confined to one thread.
@NullMarked
package dev.raftd.server.lifecycle.archive.s3;

import org.jspecify.annotations.NullMarked;
