package dev.raftd.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/// A response that has not been sent yet.
public final class S3Reply {
    private final int status;
    private final byte[] body;
    private final Map<String, String> headers = new HashMap<>();
    private int sentBytes;

    S3Reply(int status, byte[] body) {
        this.status = status;
        this.body = body;
        sentBytes = body.length;
    }

    static S3Reply text(int status, String body) {
        return new S3Reply(status, body.getBytes(UTF_8));
    }

    /// The white space is what Amazon sends during a long operation.
    static S3Reply xml(int status, String root, String content) {
        String namespace = root.equals("Error") ? "" : " xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\"";
        return text(status, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n  <" + root + namespace + ">" + content + "</" + root + ">")
                .with("Content-Type", "application/xml");
    }

    static S3Reply error(int status, String code, String details) {
        return xml(status, "Error", element("Code", code) + element("Message", "rejected by the test server") + details);
    }

    static String element(String name, Object content) {
        return "<" + name + ">" + content + "</" + name + ">";
    }

    S3Reply with(String header, String value) {
        headers.put(header, value);
        return this;
    }

    S3Reply cutAfter(int bytes) {
        sentBytes = Math.min(bytes, body.length);
        return this;
    }

    void send(HttpExchange exchange) throws IOException {
        headers.forEach(exchange.getResponseHeaders()::set);
        exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
        if (body.length > 0) {
            exchange.getResponseBody().write(body, 0, sentBytes);
            exchange.getResponseBody().flush();
        }
        if (sentBytes < body.length) {
            throw new IOException("closes the connection");
        }
        exchange.close();
    }
}
