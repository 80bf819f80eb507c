package dev.raftd.server.protocol.source;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.raftd.server.lifecycle.follow.SourceException;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.protocol.source.SourceAccess.SourceLogin;
import dev.raftd.server.protocol.source.SourceChannel.Outgoing;
import dev.raftd.server.protocol.source.SourceChannel.Responses;
import dev.raftd.server.protocol.source.SourceChannel.StatusException;
import java.io.IOException;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adds a token to the calls of a channel, and logs in when the source asks for it. Thread-safe.
final class SourceSession {
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    private final SourceChannel channel;
    private final @Nullable SourceLogin login;
    private volatile String token = "";

    SourceSession(SourceChannel channel, @Nullable SourceLogin login) throws SourceException {
        this.channel = channel;
        this.login = login;
        try {
            logIn("");
        } catch (IOException e) {
            throw channel.errors().explain(e);
        }
    }

    <T> Responses<T> open(String method, MessageLite request, Parser<T> parser, Duration silence) {
        return channel.open(method, Outgoing.read(request), parser, token, silence);
    }

    <T> T call(String method, MessageLite request, Parser<T> parser, Duration silence) throws IOException, SourceException {
        return call(method, Outgoing.read(request), parser, silence);
    }

    /// Repeats the call only after a refusal of its token.
    ///
    /// @throws SourceException if the login fails
    <T> T call(String method, Outgoing request, Parser<T> parser, Duration silence) throws IOException, SourceException {
        String used = token;
        try {
            return callOnce(method, request, parser, used, silence);
        } catch (StatusException e) {
            // etcd's own client logs in again after these; the last one also follows 'auth enable' for a client with a certificate
            if (login == null || Stream.of("invalid auth token", "revision of auth store is old", "user name is empty", "permission denied")
                    .noneMatch(e::says)) {
                throw e;
            }
            try {
                logIn(used);
            } catch (IOException failed) {
                throw channel.errors().explain(failed);
            }
            return callOnce(method, request, parser, token, silence);
        }
    }

    <T> T callWithInvalidToken(String method, MessageLite request, Parser<T> parser) throws IOException {
        return callOnce(method, Outgoing.read(request), parser, SourceChannel.CLIENT_NAME, CALL_TIMEOUT);
    }

    private <T> T callOnce(String method, Outgoing request, Parser<T> parser, String used, Duration silence) throws IOException {
        try (Responses<T> responses = channel.open(method, request, parser, used, silence)) {
            T response = responses.require();
            if (responses.next() != null) {
                throw new ProtocolException("it answers a call twice");
            }
            return response;
        }
    }

    /// Does nothing if another thread has replaced the refused token.
    private synchronized void logIn(String refused) throws IOException, SourceException {
        if (login == null || !token.equals(refused)) {
            return;
        }
        String password;
        try {
            password = login.password();
        } catch (IOException e) {
            throw new SourceException(SourceException.SourceFault.BROKEN, String.valueOf(e.getMessage()));
        }
        try {
            String issued = callOnce("Auth/Authenticate",
                    Outgoing.read(EtcdApi.AuthenticateRequest.newBuilder().setName(login.user()).setPassword(password).build()),
                    EtcdApi.AuthenticateResponse.parser(), "", CALL_TIMEOUT).getToken();
            if (!issued.matches("[!-~]*")) {
                throw new ProtocolException("it issues a token that is not ASCII");
            }
            token = issued;
        } catch (StatusException e) {
            if (!e.says("authentication is not enabled")) {
                throw e;
            }
            token = "";
        }
    }
}
