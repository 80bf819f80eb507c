package dev.raftd.ctl.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.ErrorCode;
import dev.raftd.why.WaitingMembers;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import okhttp3.Connection;
import okhttp3.Headers;
import okhttp3.Interceptor;
import okhttp3.MediaType;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/// Adds the header Authorization to the requests that are tagged with a [Delivery]. Thread-safe.
///
/// Credentials go only to an endpoint that the user has named, or over a connection whose other end has proven to be a member. Any other
/// endpoint gets only the requests that need no login, because a member would count a refusal against this client.
///
/// The header normally has the password, because a member can verify that without a quorum, and because it never expires. That form cannot
/// express a name with a colon. Such a user gets a token, and another one when a member rejects it.
final class Authorization implements Interceptor {
    private static final String HEADER = "Authorization";
    private static final int UNAUTHORIZED = 401;
    private static final int LOGIN_BYTES_MAX = 64 << 10;
    /// Health checks and metrics are outside these paths, and need no login.
    private static final Pattern PROTECTED_PATH = Pattern.compile("/v[13]/");

    private final ObjectMapper mapper;
    private final ClientSecurity security;
    private volatile @Nullable String token;

    /// The state of one call. Confined to the call's thread.
    static final class Delivery {
        private final Endpoint endpoint;
        private boolean isWithheld;
        /// Whether the last response answers a challenge instead of the request.
        private boolean wasChallenged;
        private boolean isProven;

        Delivery(Endpoint endpoint) {
            this.endpoint = endpoint;
        }
    }

    /// The request was not sent.
    static final class UnprovenException extends IOException {
        private static final long serialVersionUID = 1L;

        UnprovenException() {
            super(MemberVerifier.NOT_ASKED);
        }
    }

    Authorization(ObjectMapper mapper, ClientSecurity security) {
        this.mapper = mapper;
        this.security = security;
    }

    /// Whether the response refuses a request that was sent without the user's login.
    static boolean lacksLogin(Response response) {
        return response.code() == UNAUTHORIZED && delivery(response.request()).isWithheld;
    }

    private static Delivery delivery(Request request) {
        return Objects.requireNonNull(request.tag(Delivery.class));
    }

    @Override
    public Response intercept(Chain chain) throws IOException {
        Login login = security.login();
        if (login == null) {
            return chain.proceed(chain.request());
        }
        Endpoint endpoint = delivery(chain.request()).endpoint;
        boolean needsLogin = !security.verifier().hasNoUsers() && PROTECTED_PATH.matcher(chain.request().url().encodedPath()).lookingAt();
        if (security.isNamed(endpoint) || (needsLogin && !security.isDowngrade(endpoint))) {
            return proceedAs(chain, login);
        }
        delivery(chain.request()).isWithheld = true;
        return chain.proceed(chain.request());
    }

    /// The network interceptor, which sees the connection that a request is about to use. It lets no credentials onto an unproven one.
    Response guard(Chain chain) throws IOException {
        Login login = security.login();
        Delivery delivery = delivery(chain.request());
        if (login == null || delivery.isWithheld) {
            return chain.proceed(chain.request());
        }
        MemberVerifier verifier = security.verifier();
        Connection connection = Objects.requireNonNull(chain.connection());
        delivery.wasChallenged = !security.isNamed(delivery.endpoint) && !verifier.isProven(connection);
        if (!delivery.wasChallenged) {
            return verifier.send(chain, delivery.endpoint);
        }
        Response response = verifier.challenge(chain, connection, login.user());
        delivery.isProven = verifier.isProven(connection);
        return response;
    }

    private Response proceedAs(Chain chain, Login login) throws IOException {
        if (!login.user().contains(":")) {
            return proceed(chain, login.basic());
        }
        String known = token;
        if (known != null) {
            Response response = proceed(chain, known);
            if (response.code() != UNAUTHORIZED) {
                return response;
            }
            response.close();
        }
        return logInAndProceed(chain, login);
    }

    private Response logInAndProceed(Chain chain, Login login) throws IOException {
        byte[] body = mapper.writeValueAsBytes(Map.of("name", login.user(), "password", login.password()));
        Request request = chain.request().newBuilder().headers(Headers.of())
                .url(chain.request().url().newBuilder().encodedPath(ApiRequest.AUTH_PATH + "authenticate").query(null).build())
                .post(RequestBody.create(body, MediaType.get("application/json"))).build();
        Response response = send(chain, request);
        JsonNode answer = read(response);
        if (!response.isSuccessful() && !answer.path("code").asText().equals(ErrorCode.AUTH_NOT_ENABLED.toString())) {
            return response;
        }
        response.close();
        String fresh = answer.path("token").asText();
        if (!fresh.matches("[!-~]+")) {
            return send(chain, chain.request());
        }
        token = fresh;
        return proceed(chain, fresh);
    }

    private JsonNode read(Response response) {
        try {
            return mapper.readTree(response.peekBody(LOGIN_BYTES_MAX).bytes());
        } catch (IOException e) {
            return mapper.missingNode(); // a parser's message could quote the token
        }
    }

    private Response proceed(Chain chain, String value) throws IOException {
        return send(chain, chain.request().newBuilder().header(HEADER, value).build());
    }

    /// Repeats the request if [#guard] has sent a challenge in its place. A call keeps its connection, unless the member closes it.
    private Response send(Chain chain, Request request) throws IOException {
        Delivery delivery = delivery(request);
        for (int attempt = 1;; attempt++) {
            Response response = chain.proceed(request);
            // a member that waits has no users, and gives the same reason for every request
            if (!delivery.wasChallenged || (!response.isSuccessful() && WaitingMembers.isWaiting(read(response).path("code").asText()))) {
                return response;
            }
            try (response) {
                // an unread body would close the connection
                response.body().source().request(LOGIN_BYTES_MAX);
            }
            if (!delivery.isProven || attempt == 2) {
                throw new UnprovenException();
            }
        }
    }
}
