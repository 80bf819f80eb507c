package dev.raftd.server.http;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.ObjectReader;
import dev.raftd.api.ApiJson;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Journey.JourneyMissing;
import dev.raftd.api.JourneyPart;
import dev.raftd.api.Member;
import dev.raftd.api.Paths;
import dev.raftd.api.Problem;
import dev.raftd.server.transport.ForwardingSockets;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.ConnectionSpec;
import okhttp3.Dispatcher;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/// Fetches other members' parts of a journey from their peer ports. Thread-safe and non-blocking.
final class JourneyClient {
    private static final ObjectReader PART_READER = ApiJson.lenient().readerFor(JourneyPart.class);
    private static final ObjectReader PROBLEM_READER = ApiJson.lenient().readerFor(Problem.class);
    private static final long RESPONSE_BYTES_MAX = 1 << 20;

    private final int callsMax;
    private final int timeoutMillis;
    private final OkHttpClient client;

    /// A part, or the reason why it is missing.
    sealed interface PartResult {
        record ReceivedPart(JourneyPart part) implements PartResult {}

        record Missing(JourneyMissing missing) implements PartResult {}
    }

    JourneyClient(HttpConfig config) {
        callsMax = config.limits().counts().proxiedMax();
        timeoutMillis = config.limits().times().journeyMillis();
        Dispatcher dispatcher = new Dispatcher(Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("journey-", 0).factory()));
        dispatcher.setMaxRequests(callsMax);
        dispatcher.setMaxRequestsPerHost(callsMax);
        client = new OkHttpClient.Builder().dispatcher(dispatcher)
                .socketFactory(new ForwardingSockets())
                .protocols(List.of(Protocol.HTTP_1_1))
                .connectionSpecs(List.of(ConnectionSpec.CLEARTEXT))
                .followRedirects(false)
                .callTimeout(timeoutMillis, TimeUnit.MILLISECONDS)
                .build();
    }

    /// Requests a member's part of a journey. Completes within about a second, with the part or the reason why it is missing.
    CompletableFuture<PartResult> request(Member member, long index) {
        HttpUrl base = HttpUrl.parse(member.peerUrl());
        HttpUrl url = base == null ? null : base.resolve(Paths.JOURNEY + "?index=" + index);
        if (url == null) {
            return CompletableFuture.completedFuture(missing(member, "has an invalid peer URL"));
        }
        // the client's timeout does not apply to queued calls, so do not queue any
        if (client.dispatcher().runningCallsCount() + client.dispatcher().queuedCallsCount() >= callsMax) {
            return CompletableFuture
                    .completedFuture(missing(member, "was not queried, because too many journey requests are in progress"));
        }
        CompletableFuture<PartResult> result = new CompletableFuture<>();
        client.newCall(new okhttp3.Request.Builder().url(url).header("Host", "localhost").build()).enqueue(new Callback() {
            @Override
            public void onFailure(Call call, IOException e) {
                result.complete(missing(member, "did not answer at " + member.peerUrl() + failureReason(e)));
            }

            @Override
            public void onResponse(Call call, Response response) {
                result.complete(parseResponse(member, index, response));
            }
        });
        return result;
    }

    private String failureReason(IOException e) {
        return switch (e) {
            case InterruptedIOException _ -> " within " + timeoutMillis + " ms";
            case ConnectException _ -> ": connection refused";
            default -> ": the connection failed";
        };
    }

    private static PartResult missing(Member member, String reason) {
        return new PartResult.Missing(new JourneyMissing(member.id(), reason));
    }

    private static PartResult parseResponse(Member member, long index, Response response) {
        try (response) {
            byte[] body = response.peekBody(RESPONSE_BYTES_MAX).bytes();
            if (response.code() == 200) {
                return part(member, index, PART_READER.readValue(body));
            }
            Problem problem = PROBLEM_READER.readValue(body);
            if (problem == null) {
                return missing(member, "answered with status " + response.code() + " but gave no reason");
            }
            boolean unrecorded = ErrorCode.JOURNEY_NOT_RECORDED.toString().equals(problem.code());
            return missing(member, unrecorded ? problem.detail() : "refused: " + problem.code() + ", " + problem.detail());
        } catch (JacksonException e) {
            return missing(member, "answered with status " + response.code() + " but sent no journey");
        } catch (IOException e) {
            return missing(member, "did not complete its response at " + member.peerUrl());
        }
    }

    private static PartResult part(Member member, long index, @Nullable JourneyPart part) {
        if (part == null || part.member() != member.id()) {
            return missing(member, "is not the member that answered at " + member.peerUrl());
        }
        return part.index() == index ? new PartResult.ReceivedPart(part) : missing(member, "answered with another entry's journey");
    }

    void close() {
        client.dispatcher().cancelAll();
        client.dispatcher().executorService().shutdown();
        client.connectionPool().evictAll();
    }
}
