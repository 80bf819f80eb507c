package dev.raftd.server.admin;

import com.fasterxml.jackson.databind.ObjectReader;
import dev.raftd.api.ApiJson;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.server.gate.Caller;
import dev.raftd.server.gate.Gate;
import dev.raftd.server.net.HttpConfig;
import dev.raftd.server.reply.Reply;
import dev.raftd.server.transport.ForwardingClient;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Asks all other members for a JSON document on their peer ports, on behalf of a caller. Thread-safe and non-blocking.
final class PeerSurvey<T> {
    /// @param document null if the member sent none
    /// @param failure  why no response arrived; null if one did, or if the member was not asked
    record PeerAnswer<T>(Member member, @Nullable T document, @Nullable Throwable failure) {}

    private final long self;
    private final int timeoutMillis;
    private final Gate gate;
    private final ObjectReader reader;

    PeerSurvey(HttpConfig config, Gate gate, Class<T> type) {
        self = config.id();
        timeoutMillis = config.limits().times().journeyMillis();
        this.gate = gate;
        reader = ApiJson.lenient().readerFor(type);
    }

    /// Answers within about a second.
    ///
    /// @param target a path with its query; the route must also be served to peers
    void ask(Caller caller, String target, Reply<List<PeerAnswer<T>>> reply) {
        gate.members().list(caller, reply.after((MembersResponse all) -> {
            List<CompletableFuture<PeerAnswer<T>>> pending = all.members().stream().filter(member -> member.id() != self)
                    .map(member -> ask(caller, member, target)).toList();
            CompletableFuture.allOf(pending.toArray(CompletableFuture[]::new))
                    .thenRun(() -> reply.ok(pending.stream().map(CompletableFuture::join).toList()));
        }));
    }

    /// Asks one member. Never completes exceptionally.
    CompletableFuture<PeerAnswer<T>> ask(Caller caller, Member member, String target) {
        CompletableFuture<ForwardingClient.PeerResponse> sent = ForwardingClient.isValid(member.peerUrl())
                ? gate.forwarder().toMember(caller, member.peerUrl(), ForwardingClient.PeerRequest.get(target), timeoutMillis)
                : null;
        return sent == null
                ? CompletableFuture.completedFuture(new PeerAnswer<>(member, null, null))
                : sent.handle((response, failure) -> failure == null
                        ? new PeerAnswer<>(member, document(response), null)
                        : new PeerAnswer<>(member, null, Objects.requireNonNullElse(failure.getCause(), failure)));
    }

    private @Nullable T document(ForwardingClient.PeerResponse response) {
        try {
            return response.status() == 200 ? reader.readValue(response.body()) : null;
        } catch (IOException notTheDocument) {
            return null;
        }
    }

    static <T> List<T> documents(List<PeerAnswer<T>> answers) {
        return answers.stream().map(PeerAnswer::document).filter(Objects::nonNull).toList();
    }

    /// The members that sent no document.
    static <T> List<Long> missing(List<PeerAnswer<T>> answers) {
        return answers.stream().filter(answer -> answer.document == null).map(answer -> answer.member.id()).toList();
    }
}
