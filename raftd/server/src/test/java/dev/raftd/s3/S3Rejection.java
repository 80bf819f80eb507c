package dev.raftd.s3;

/// Ends a request with one of S3's errors.
final class S3Rejection extends RuntimeException {
    private static final long serialVersionUID = 1;

    final transient S3Reply reply;

    S3Rejection(int status, String code) {
        this(S3Reply.error(status, code, ""));
    }

    S3Rejection(S3Reply reply) {
        this.reply = reply;
    }

    static void require(boolean rule, int status, String code) {
        if (!rule) {
            throw new S3Rejection(status, code);
        }
    }
}
