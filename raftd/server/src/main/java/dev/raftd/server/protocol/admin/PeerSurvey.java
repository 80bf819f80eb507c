package dev.raftd.server.protocol.admin;

import com.fasterxml.jackson.databind.ObjectReader;
import dev.raftd.api.ApiJson;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Uncaught;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.transport.FanOut.PeerAnswer;
import dev.raftd.server.network.transport.FanOut;
import dev.raftd.server.network.transport.ForwardingClient;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Asks all other members for a JSON document on their peer ports, on behalf of a caller. Thread-safe and non-blocking. An answer has
/// neither a value nor a failure if the member was not asked, or responded without the document.
final class PeerSurvey<T> {
    private final long self;
    private final int timeoutMillis;
    private final Gate gate;
    private final Function<ForwardingClient.PeerResponse, @Nullable T> parser;

    PeerSurvey(HttpConfig config, Gate gate, Class<T> type) {
        this(config, gate, parser(ApiJson.lenient().readerFor(type)));
    }

    PeerSurvey(HttpConfig config, Gate gate, Function<ForwardingClient.PeerResponse, @Nullable T> parser) {
        self = config.id();
        timeoutMillis = config.limits().times().journeyMillis();
        this.gate = gate;
        this.parser = parser;
    }

    /// Answers within about a second.
    ///
    /// @param target a path with its query; the route must also be served to peers
    void ask(Caller caller, String target, Reply<List<PeerAnswer<Member, T>>> reply) {
        ask(caller, target, Set.of(), reply);
    }

    /// @param except the ids of members not to ask
    void ask(Caller caller, String target, Set<Long> except, Reply<List<PeerAnswer<Member, T>>> reply) {
        gate.members().list(caller, reply.after((MembersResponse all) -> {
            List<CompletableFuture<PeerAnswer<Member, T>>> pending = all.members().stream()
                    .filter(member -> member.id() != self && !except.contains(member.id())).map(member -> ask(caller, member, target))
                    .toList();
            Uncaught.watch(FanOut.gather(pending).thenAccept(reply::ok));
        }));
    }

    /// Asks one member. Never completes exceptionally.
    CompletableFuture<PeerAnswer<Member, T>> ask(Caller caller, Member member, String target) {
        CompletableFuture<ForwardingClient.PeerResponse> sent = ForwardingClient.isValid(member.peerUrl())
                ? gate.forwarder().toMember(caller, member.peerUrl(), ForwardingClient.PeerRequest.get(target), timeoutMillis)
                : null;
        return sent == null
                ? CompletableFuture.completedFuture(new PeerAnswer<>(member, null, null))
                : sent.handle((response, failure) -> failure == null
                        ? new PeerAnswer<>(member, parser.apply(response), null)
                        : new PeerAnswer<>(member, null, Objects.requireNonNullElse(failure.getCause(), failure)));
    }

    private static <T> Function<ForwardingClient.PeerResponse, @Nullable T> parser(ObjectReader reader) {
        return response -> {
            try {
                return response.status() == 200 ? reader.readValue(response.body()) : null;
            } catch (IOException notTheDocument) {
                return null;
            }
        };
    }

    static <T> List<T> documents(List<PeerAnswer<Member, T>> answers) {
        return answers.stream().map(PeerAnswer::value).filter(Objects::nonNull).toList();
    }

    /// The members that sent no document.
    static <T> List<Long> missing(List<PeerAnswer<Member, T>> answers) {
        return answers.stream().filter(answer -> answer.value() == null).map(answer -> answer.member().id()).toList();
    }
}
