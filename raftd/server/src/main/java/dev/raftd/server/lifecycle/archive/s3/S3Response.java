package dev.raftd.server.lifecycle.archive.s3;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;

/// A response whose body has not been read. The receiver must close it.
///
/// @param headers ignores the case of names
record S3Response(int status, Map<String, List<String>> headers, InputStream body) implements Closeable {
    /// A page of 1,000 encoded keys of the greatest length fits.
    private static final int DOCUMENT_BYTES_MAX = 4 << 20;

    boolean isSuccess() {
        return status / 100 == 2;
    }

    /// Empty if the header is missing.
    String header(String name) {
        return headers.getOrDefault(name, List.of("")).getFirst();
    }

    S3Xml document() throws IOException {
        return S3Xml.parse(body.readNBytes(DOCUMENT_BYTES_MAX));
    }

    /// Reads a document that must have the given root. S3 can send an error or a broken document after the status 200.
    S3Xml document(String root) throws IOException {
        S3Xml document = document();
        if (!document.name().equals(root)) {
            throw S3Exception.of(status, document);
        }
        return document;
    }

    /// The proof that S3 has stored an upload. A web server at a wrong endpoint may answer anything with 200.
    String requireEtag() throws S3Exception {
        if (header("ETag").isEmpty()) {
            throw S3Exception.notS3(status);
        }
        return header("ETag");
    }

    /// Rejects the page that a proxy sends instead of a file, which would look like a damaged file.
    S3Response requireFile() throws IOException {
        if (header("ETag").isEmpty() && header("Content-Type").startsWith("text/html")) {
            close();
            throw S3Exception.notS3(status);
        }
        return this;
    }

    @Override
    public void close() throws IOException {
        body.close();
    }
}
