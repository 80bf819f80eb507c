package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ApiJson;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Problem;
import dev.raftd.condition.Effects;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Every error names the fault, the value and the next step.
final class ErrorTextsTest extends ServerTest {
    private static final Path SOURCES = Path.of(System.getProperty("top.dir"), "raftd/server/src/main/java/dev/raftd/server");
    /// A call that creates an error, up to the end of its statement.
    private static final Pattern ERROR = Pattern.compile(
            "(?:BadRequestException\\s*\\.invalid|new BadRequestException|problem|problemLater|Failure\\s*\\.notApplied|Failure\\s*\\.unknown|"
                    + "new Failure|refused|exists|failed|failAll|tooLarge)\\(([^;]*?\"[^;]*)");
    private static final Pattern TEXT = Pattern.compile("\"((?:[^\"\\\\]|\\\\.)*)\"");
    private static final Pattern UNCLEAR = Pattern.compile(
            "\\b(?i:whoever|whom|nobody|somebody|is told|goes on|stands at|comes to|owes|vouch\\w*|passed on|at once)\\b|\\.$|^(?:A|An|No|The|This|Too) ");

    private static List<String> sources() throws IOException {
        List<String> sources = new ArrayList<>();
        for (String name : List.of("protocol/http", "network/net", "access/gate", "protocol/rest", "protocol/admin", "replica",
                "store/members", "base/reply", "insight/inspect", "lifecycle/follow")) {
            try (Stream<Path> files = Files.walk(SOURCES.resolve(name))) {
                for (Path file : files.filter(f -> f.toString().endsWith(".java")).toList()) {
                    sources.add(Files.readString(file));
                }
            }
        }
        return sources;
    }

    @Test
    void textsAreWrittenInPlainEnglish() throws IOException {
        Set<String> texts = new TreeSet<>();
        for (String source : sources()) {
            Matcher error = ERROR.matcher(source);
            while (error.find()) {
                TEXT.matcher(error.group(1)).results().map(r -> r.group(1)).forEach(texts::add);
            }
        }
        assertThat(texts).hasSizeGreaterThan(100).noneMatch(text -> UNCLEAR.matcher(text).find());
    }

    @Test
    void everyErrorCodeIsUsed() throws IOException {
        // only raftctl reports RESULT_TOO_LARGE
        String all = String.join("\n", sources());
        Set<String> used = new TreeSet<>(Pattern.compile("ErrorCode\\.([A-Z_]+)").matcher(all).results().map(r -> r.group(1)).toList());
        Stream.of(Effects.values()).filter(Effects::refuses).forEach(row -> used.add(row.error().name()));
        assertThat(used)
                .containsAll(Stream.of(ErrorCode.values()).filter(code -> code != ErrorCode.RESULT_TOO_LARGE).map(Enum::name).toList());
    }

    @ParameterizedTest
    @EnumSource
    void everyErrorCodeNamesTheNextStep(ErrorCode code) {
        assertThat(code.next()).matches("[a-z'].{3,}[^.]").doesNotContainPattern(UNCLEAR);
        assertThat(code.httpStatus()).isBetween(400, 599);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GET /v2/status                       |                              | not_found              | nothing is served at "/v2/status"
            POST /v1/status                      |                              | method_not_allowed     | method POST is not allowed here; this path takes GET
            GET /v1/status?x=1                   |                              | invalid_argument       | unknown parameter "x"; this path takes none
            GET /v1/kv?prefix=a&prefix=b         |                              | invalid_argument       | parameter prefix occurs more than once
            GET /v1/kv?limit=2147483648          |                              | invalid_argument       | parameter limit is "2147483648"; it must be a number from 1 to 1000
            GET /v1/kv?count&limit=1             |                              | invalid_argument       | parameters count and limit cannot be combined; remove one of them
            GET /v1/kv?count&keysOnly            |                              | invalid_argument       | parameters count and keysOnly cannot be combined; remove one of them
            POST /v1/txn                         | {"then":[{"delete":"k","value":"v"}]} | invalid_argument | a step without "put" has the field "value"; remove the field
            POST /v1/txn                         | {"then":[{"get":"k","lease":"1"}]} | invalid_argument | a step without "put" has the field "lease"; remove the field
            POST /v1/txn                         | {"then":[{"txn":{},"prefix":true}]} | invalid_argument | a step has both "txn" and "prefix"; remove "prefix"
            GET /v1/kv?serializable=yes          |                              | invalid_argument       | parameter serializable is "yes"; it must be true or false
            GET /v1/kv?page=$                    |                              | invalid_argument       | parameter page is "$"; use the value of "next" from the previous page
            GET /v1/kv/%zz                       |                              | invalid_argument       | a percent sign in "/v1/kv/%zz" is not followed by two hexadecimal digits; write a percent sign as %25
            GET /v1/kv?limit=%C3%A9              |                              | invalid_argument       | parameter limit is "é"; it must be a number from 1 to 1000
            GET /v1/kv/                          |                              | key_empty              | the key is empty
            GET /v1/kv/absent                    |                              | key_not_found          | key "absent" does not exist at revision 1
            GET /v1/log?from=5&to=3              |                              | invalid_argument       | from is 5 and to is 3; from must not be larger than to
            GET /v1/journey                      |                              | invalid_argument       | give exactly one of index=I, revision=R, key=K and last=true
            GET /v1/record                       |                              | recording_off          | member 1 does not record events
            DELETE /v1/members/x                 |                              | invalid_argument       | member id "x" is invalid; it must be a number from 1 to 2^63-1
            POST /v1/members                     | {"id":4,"peerUrl":"x","learner":true} | invalid_argument | peerUrl is "x"; it must be http://HOST:PORT or https://HOST:PORT, an address that the other members can reach
            PUT /v1/kv/a                         | {"value":"1","x":1}          | malformed_json         | unknown field "x"; supported fields are value
            PUT /v1/kv/a                         | {"value":1}                  | malformed_json         | field "value" is missing or has the wrong type
            PUT /v1/kv/a                         | {}                           | malformed_json         | field "value" is missing or has the wrong type
            PUT /v1/kv/a                         | null                         | malformed_json         | the body is null; it must be a JSON object
            PUT /v1/kv/a                         | {                            | malformed_json         | the body is not valid JSON at line 1, column 2
            GET /v1/status                       | {}                           | invalid_argument       | the request has a body, but GET on this path takes none
            """)
    void errorsNameTheFaultAndTheValue(String request, String body, String code, String detail) throws IOException {
        assertProblem(ask(request, body == null ? "" : body), code, detail);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Host: evil.example                   | host_not_allowed       | this member is not known as "evil.example"; to allow that name, add it to --host-whitelist
            Host: localhost:x                    | invalid_argument       | Host is "localhost:x"; it must be a name or an address, with or without a port
            X: y                                 | invalid_argument       | header Host is missing
            Host: localhost, Origin: http://evil | origin_refused         | web pages from "http://evil" may not send this request; --cors allows origins to use etcd's API
            Host: localhost, Sec-Fetch-Site: cross-site | origin_refused  | a web page from another site sent this request
            Host: localhost, Expect: 200-ok      | invalid_argument       | Expect is "200-ok"; only 100-continue is supported
            Host: localhost, Content-Length: 5x  | invalid_argument       | Content-Length is "5x"; it must be a number
            Host: localhost, Transfer-Encoding: gzip | invalid_argument   | Transfer-Encoding is "gzip"; only chunked is supported
            Host: localhost                      | unsupported_media_type | Content-Type is missing; it must be application/json or application/octet-stream
            Host: localhost, Content-Type: text/plain | unsupported_media_type | Content-Type is "text/plain"; it must be application/json or application/octet-stream
            Host: localhost, Content-Encoding: gzip | unsupported_media_type | Content-Encoding is "gzip"; compressed request bodies are not supported
            """)
    void errorsNameInvalidHeadersAndTheirValues(String headers, String code, String detail) throws IOException {
        String request = "PUT /v1/kv/a HTTP/1.1\r\n" + headers.replace(", ", "\r\n") + "\r\n\r\n";
        assertProblem(RawClient.ask(port, request), code, detail);
    }

    private static void assertProblem(RawClient.Response response, String code, String detail) throws IOException {
        Problem problem = ApiJson.lenient().readValue(response.body(), Problem.class);
        assertThat(problem.detail()).isEqualTo(detail);
        assertThat(problem.code()).isEqualTo(code);
        assertThat(problem.next()).isNotEmpty();
    }
}
