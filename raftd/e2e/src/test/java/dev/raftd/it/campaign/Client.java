package dev.raftd.it.campaign;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.ApiJson;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.GetResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.Problem;
import dev.raftd.api.PutRequest;
import dev.raftd.api.RangeResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.simulation.check.OperationOutcome;
import dev.raftd.simulation.check.OperationRequest;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Sends requests to members and translates responses and failures into outcomes for the history. Thread-safe.
final class Client {
    private static final ObjectMapper JSON = ApiJson.lenient();
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    private static final Pattern KEY_REVISION = Pattern.compile("revision is (\\d+)");
    private static final Pattern STORE_REVISION = Pattern.compile("at revision (\\d+)");

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_TIMEOUT).build();
    private final Duration timeout;

    Client(Duration timeout) {
        this.timeout = timeout;
    }

    /// Sends a request and records it.
    OperationOutcome send(Host host, CampaignHistory recorder, long process, OperationRequest request) throws InterruptedException {
        int operation = recorder.begin(process, request);
        OperationOutcome outcome = send(host, request);
        recorder.end(operation, outcome);
        return outcome;
    }

    /// @throws UnexpectedResponseException if no injected fault explains the response
    OperationOutcome send(Host host, OperationRequest request) throws InterruptedException {
        HttpResponse<String> response;
        try {
            response = http.send(http(host, request), HttpResponse.BodyHandlers.ofString());
        } catch (ConnectException e) {
            return new OperationOutcome.NotApplied(); // the request was not sent
        } catch (IOException e) {
            return withoutResponse(request);
        }
        try {
            return response.statusCode() == 200 ? result(request, response.body()) : errorOutcome(request, response);
        } catch (JacksonException e) {
            throw new UnexpectedResponseException(host + " answered " + request + ": " + response.body());
        }
    }

    /// A write without a response may have been applied. A read without a response has no effect.
    private static OperationOutcome withoutResponse(OperationRequest request) {
        return request instanceof OperationRequest.WriteRequest ? new OperationOutcome.Unknown() : new OperationOutcome.NotApplied();
    }

    private HttpRequest http(Host host, OperationRequest request) {
        return switch (request) {
            case OperationRequest.WriteRequest w -> write(host, w);
            case OperationRequest.Get g -> builder(host, "/" + g.key() + (g.serializable() ? "?serializable=true" : "")).GET().build();
            case OperationRequest.RangeRead r -> builder(host, "?prefix=" + r.prefix() + "&limit=" + r.limit()
                    + (r.serializable() ? "&serializable=true" : "")).GET().build();
        };
    }

    private HttpRequest write(Host host, OperationRequest.WriteRequest write) {
        KeyWrite command = write.command();
        Bytes value = command.value();
        HttpRequest.Builder builder = builder(host, "/" + command.key() + condition(command.ifRevision()))
                .header("Content-Type", "application/json");
        if (value == null) {
            builder.DELETE();
        } else {
            builder.PUT(HttpRequest.BodyPublishers.ofString(json(new PutRequest(value))));
        }
        if (write.idempotencyKey() != null) {
            builder.header(Paths.IDEMPOTENCY_KEY, write.idempotencyKey().toString());
        }
        return builder.build();
    }

    private static String condition(long ifRevision) {
        return ifRevision == KeyWrite.UNCONDITIONAL ? "" : "?ifRevision=" + ifRevision;
    }

    private static String json(Object value) {
        try {
            return JSON.writeValueAsString(value);
        } catch (JacksonException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private HttpRequest.Builder builder(Host host, String rest) {
        return HttpRequest.newBuilder(URI.create(host.location.clientUrl() + Paths.KV + rest)).timeout(timeout);
    }

    private static OperationOutcome result(OperationRequest request, String body) throws JacksonException {
        return switch (request) {
            case OperationRequest.WriteRequest w -> {
                WriteResponse r = JSON.readValue(body, WriteResponse.class);
                yield new OperationOutcome.WriteOutcome(r.index(), r.term(), r.revision(), r.existed());
            }
            case OperationRequest.Get g -> {
                GetResponse r = JSON.readValue(body, GetResponse.class);
                yield new OperationOutcome.GetOutcome(r.index(), r.revision(), r.kv());
            }
            case OperationRequest.RangeRead q -> {
                RangeResponse r = JSON.readValue(body, RangeResponse.class);
                yield new OperationOutcome.RangeOutcome(r.index(), r.revision(), r.kvs(), r.next() != null);
            }
        };
    }

    private static OperationOutcome errorOutcome(OperationRequest request, HttpResponse<String> response) throws JacksonException {
        Problem problem = JSON.readValue(response.body(), Problem.class);
        if (problem.code().equals(ErrorCode.KEY_NOT_FOUND.toString()) && request instanceof OperationRequest.Get) {
            return new OperationOutcome.GetOutcome(OperationOutcome.NO_INDEX,
                    number(STORE_REVISION, problem.detail(), OperationOutcome.NO_REVISION), null);
        }
        if (problem.code().equals(ErrorCode.COMPARE_FAILED.toString()) && request instanceof OperationRequest.WriteRequest) {
            return new OperationOutcome.CompareFailed(OperationOutcome.NO_INDEX, number(KEY_REVISION, problem.detail(), 0));
        }
        boolean isCausedByFault = response.statusCode() > 500 || response.statusCode() == 410;
        if (!isCausedByFault) {
            throw new UnexpectedResponseException(request + " was answered " + response.statusCode() + " " + response.body());
        }
        boolean refused = problem.outcome() == dev.raftd.api.Outcome.NOT_APPLIED;
        return refused ? new OperationOutcome.NotApplied() : withoutResponse(request);
    }

    private static long number(Pattern pattern, String text, long defaultValue) {
        Matcher matcher = pattern.matcher(text);
        return matcher.find() ? Long.parseLong(matcher.group(1)) : defaultValue;
    }

    static OperationRequest.RangeRead range(Bytes prefix, boolean serializable) {
        return new OperationRequest.RangeRead(prefix, null, RANGE_KEYS_MAX, serializable);
    }

    private static final int RANGE_KEYS_MAX = 1000;

    /// A response that no fault explains.
    static final class UnexpectedResponseException extends RuntimeException {
        private static final long serialVersionUID = 1;

        UnexpectedResponseException(String message) {
            super(message);
        }
    }
}
