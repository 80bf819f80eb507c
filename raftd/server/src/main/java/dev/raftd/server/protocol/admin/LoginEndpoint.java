package dev.raftd.server.protocol.admin;

import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.access.gate.AuthGate;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.JsonBodies;
import java.util.Map;
import java.util.Objects;

/// The page's login and logout.
final class LoginEndpoint {
    /// Any client may send a login, which keeps its memory while it waits for bcrypt.
    private static final int LOGIN_BYTES_MAX = 64 << 10;

    record LoginRequest(String name, String password) {
        LoginRequest {
            Objects.requireNonNull(name);
            Objects.requireNonNull(password);
        }

        /// Leaves out the password.
        @Override
        public String toString() {
            return name;
        }
    }

    private final ObjectReader reader = JsonBodies.reader(LoginRequest.class);
    private final ObjectWriter writer = JsonBodies.writer(Map.class);
    private final AuthGate auth;

    LoginEndpoint(AuthGate auth) {
        this.auth = auth;
    }

    void logIn(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        if (request.body().length > LOGIN_BYTES_MAX) {
            exchange.problem(ErrorCode.BODY_TOO_LARGE, "the login is larger than " + LOGIN_BYTES_MAX + " bytes");
            return;
        }
        LoginRequest login;
        try {
            login = JsonBodies.read(reader, request.body());
        } catch (BadRequestException e) {
            // the parser's message could quote the password
            throw BadRequestException.invalid("the body must be JSON with the fields name and password");
        }
        auth.logIn(exchange.caller(), login.name(), Bytes.utf8(login.password()),
                exchange.reply((String token) -> exchange.json(writer, Map.of("token", token))));
    }

    void logOut(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        auth.logOut(exchange.caller(), exchange.reply((Long revision) -> exchange.json(writer, Map.of("revision", revision))));
    }
}
