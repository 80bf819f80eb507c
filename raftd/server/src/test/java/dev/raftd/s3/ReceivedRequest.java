package dev.raftd.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A request in path style, with its body.
final class ReceivedRequest {
    final byte[] body;
    private final HttpExchange exchange;

    ReceivedRequest(HttpExchange exchange) throws IOException {
        this.exchange = exchange;
        body = exchange.getRequestBody().readAllBytes();
    }

    String method() {
        return exchange.getRequestMethod();
    }

    /// Amazon reads a plus sign as a space, also in the path.
    String path() {
        return URLDecoder.decode(exchange.getRequestURI().getRawPath(), UTF_8);
    }

    String bucket() {
        return path().split("/", 3)[1];
    }

    String key() {
        return path().replaceFirst("/[^/]*/?", "");
    }

    Map<String, String> query() {
        return parseForm(Objects.requireNonNullElse(exchange.getRequestURI().getRawQuery(), ""));
    }

    /// Sorted by name.
    static Map<String, String> parseForm(String text) {
        Map<String, String> form = new TreeMap<>();
        for (String pair : text.split("&")) {
            String[] sides = pair.split("=", 2);
            if (!pair.isEmpty()) {
                form.put(sides[0], sides.length == 1 ? "" : URLDecoder.decode(sides[1], UTF_8));
            }
        }
        return form;
    }

    /// Empty if the header is missing.
    String header(String name) {
        return Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst(name), "");
    }

    /// The names are in lower case.
    Map<String, String> headers(String prefix) {
        return exchange.getRequestHeaders().keySet().stream().map(name -> name.toLowerCase(Locale.ROOT))
                .filter(name -> name.startsWith(prefix)).collect(Collectors.toMap(name -> name, this::header));
    }
}
