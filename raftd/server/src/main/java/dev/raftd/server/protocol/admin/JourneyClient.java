package dev.raftd.server.protocol.admin;

import com.fasterxml.jackson.databind.ObjectReader;
import dev.raftd.api.ApiJson;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Journey.JourneyMissing;
import dev.raftd.api.JourneyPart;
import dev.raftd.api.Member;
import dev.raftd.api.Paths;
import dev.raftd.api.Problem;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.transport.FanOut.PeerAnswer;
import dev.raftd.server.network.transport.ForwardingClient;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Fetches other members' parts of a journey from their peer ports. Thread-safe and non-blocking.
final class JourneyClient {
    private static final ObjectReader PART_READER = ApiJson.lenient().readerFor(JourneyPart.class);
    private static final ObjectReader PROBLEM_READER = ApiJson.lenient().readerFor(Problem.class);

    private final int timeoutMillis;
    private final PeerSurvey<ForwardingClient.PeerResponse> survey;

    /// A part, or the reason why it is missing.
    sealed interface PartResult {
        record ReceivedPart(JourneyPart part) implements PartResult {}

        record Missing(JourneyMissing missing) implements PartResult {}
    }

    JourneyClient(HttpConfig config, Gate gate) {
        timeoutMillis = config.limits().times().journeyMillis();
        survey = new PeerSurvey<>(config, gate, response -> response);
    }

    /// Requests the other members' parts of a journey. Answers within about a second.
    void request(Caller caller, long index, Reply<List<PeerAnswer<Member, ForwardingClient.PeerResponse>>> reply) {
        survey.ask(caller, Paths.JOURNEY + "?index=" + index, reply);
    }

    /// Asks the other members which entry has created a revision.
    void findIndex(Caller caller, long revision, Reply<OptionalLong> reply) {
        survey.ask(caller, Paths.JOURNEY + "?revision=" + revision, reply.after(answers -> reply.ok(answers.stream().map(this::result)
                .flatMapToLong(result -> result instanceof PartResult.ReceivedPart(JourneyPart part)
                        ? LongStream.of(part.index())
                        : LongStream.empty())
                .findFirst())));
    }

    PartResult result(PeerAnswer<Member, ForwardingClient.PeerResponse> answer, long index) {
        PartResult result = result(answer);
        return result instanceof PartResult.ReceivedPart(JourneyPart part) && part.index() != index
                ? missing(answer.member(), "answered with another entry's journey")
                : result;
    }

    private PartResult result(PeerAnswer<Member, ForwardingClient.PeerResponse> answer) {
        Member member = answer.member();
        if (answer.value() != null) {
            return parseResponse(member, answer.value());
        }
        if (answer.failure() != null) {
            return missing(member, "did not answer at " + member.peerUrl() + failureReason(answer.failure()));
        }
        return missing(member, ForwardingClient.isValid(member.peerUrl())
                ? "was not queried, because too many journey requests are in progress"
                : "has an invalid peer URL");
    }

    private String failureReason(Throwable e) {
        return switch (e) {
            case InterruptedIOException _ -> " within " + timeoutMillis + " ms";
            case ConnectException refused -> refused.getCause() instanceof ConnectException ? ": connection refused" : ": cannot connect";
            default -> ": the connection failed";
        };
    }

    private static PartResult missing(Member member, String reason) {
        return new PartResult.Missing(new JourneyMissing(member.id(), reason));
    }

    private static PartResult parseResponse(Member member, ForwardingClient.PeerResponse response) {
        try {
            byte[] body = response.body();
            if (response.status() == 200) {
                return part(member, PART_READER.readValue(body));
            }
            Problem problem = PROBLEM_READER.readValue(body);
            if (problem == null) {
                return missing(member, "answered with status " + response.status() + " but gave no reason");
            }
            boolean unrecorded = ErrorCode.JOURNEY_NOT_RECORDED.toString().equals(problem.code());
            return missing(member, unrecorded ? problem.detail() : "refused: " + problem.code() + ", " + problem.detail());
        } catch (IOException e) {
            return missing(member, "answered with status " + response.status() + " but sent no journey");
        }
    }

    private static PartResult part(Member member, @Nullable JourneyPart part) {
        if (part == null || part.member() != member.id()) {
            return missing(member, "is not the member that answered at " + member.peerUrl());
        }
        return new PartResult.ReceivedPart(part);
    }
}
