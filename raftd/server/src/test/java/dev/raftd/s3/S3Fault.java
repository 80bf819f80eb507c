package dev.raftd.s3;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;

/// Changes how [StrictS3Server] handles a request. An exception closes the connection.
public interface S3Fault {
    S3Fault NONE = Callable::call;
    S3Fault LOST_REQUEST = _ -> {
        throw new IOException("loses the request");
    };
    S3Fault LOST_RESPONSE = operation -> {
        operation.call();
        throw new IOException("loses the response");
    };
    /// Lasts until the server closes.
    S3Fault STALL = operation -> {
        new CountDownLatch(1).await();
        return operation.call();
    };

    /// @param operation executes the request
    S3Reply apply(Callable<S3Reply> operation) throws Exception;

    static S3Fault error(int status, String code) {
        return _ -> S3Reply.error(status, code, "");
    }

    /// The response of a proxy or a web server.
    static S3Fault page(int status, String body) {
        return _ -> S3Reply.text(status, body).with("Content-Type", "text/html");
    }

    static S3Fault cutAfter(int bytes) {
        return operation -> operation.call().cutAfter(bytes);
    }
}
