package dev.raftd.s3;

import java.util.Set;

/// The operations of [StrictS3Server], each with the IAM action that it needs and the query parameters that it takes.
public enum S3Operation {
    LIST("s3:ListBucket", "list-type", "prefix", "max-keys", "encoding-type", "start-after", "continuation-token"),
    GET("s3:GetObject"),
    PUT("s3:PutObject"),
    DELETE("s3:DeleteObject"),
    START_UPLOAD("s3:PutObject", "uploads"),
    PUT_PART("s3:PutObject", "uploadId", "partNumber"),
    COMPLETE_UPLOAD("s3:PutObject", "uploadId"),
    ABORT_UPLOAD("s3:AbortMultipartUpload", "uploadId");

    final String action;
    private final Set<String> parameters;

    S3Operation(String action, String... parameters) {
        this.action = action;
        this.parameters = Set.of(parameters);
    }

    static S3Operation of(ReceivedRequest request) {
        boolean hasUpload = request.query().containsKey("uploadId");
        S3Operation operation = switch (request.method()) {
            case "GET" -> request.key().isEmpty() ? LIST : GET;
            case "PUT" -> hasUpload ? PUT_PART : PUT;
            case "POST" -> hasUpload ? COMPLETE_UPLOAD : START_UPLOAD;
            case "DELETE" -> hasUpload ? ABORT_UPLOAD : DELETE;
            default -> throw new S3Rejection(405, "MethodNotAllowed");
        };
        S3Rejection.require(operation.parameters.containsAll(request.query().keySet()), 400, "InvalidArgument");
        return operation;
    }
}
