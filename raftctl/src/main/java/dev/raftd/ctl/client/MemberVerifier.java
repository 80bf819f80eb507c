package dev.raftd.ctl.client;

import dev.raftd.api.MembershipProof;
import dev.raftd.api.Paths;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLSocket;
import okhttp3.Connection;
import okhttp3.Interceptor;
import okhttp3.Request;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/// The client's side of a [MembershipProof], for one login. Thread-safe.
///
/// A proof counts only for its own connection, because another program can take over an address at any time.
public final class MemberVerifier {
    /// The reason of a request that was held back.
    public static final String NOT_ASKED = "not asked, because this URL has not proven to be a member, and so gets no password; "
            + "if you trust it, name it in --endpoints";
    /// A client learns of other members only from these paths, so their responses also bring the key.
    private static final Set<String> MEMBER_LISTS = Set.of(Paths.WHY, Paths.MEMBERS, Paths.STATUS);

    /// By the endpoint that has sent it, because the user may have named members of several clusters.
    private final Map<Endpoint, String> keys = new ConcurrentHashMap<>();
    private final Set<Connection> proven = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    private volatile boolean hasNoUsers;

    MemberVerifier() {}

    /// Whether the last trusted member has reported that authentication is disabled. Release 0.6.0 does not report it.
    boolean hasNoUsers() {
        return hasNoUsers;
    }

    boolean isProven(@Nullable Connection connection) {
        return proven.contains(connection);
    }

    /// Sends a request to an endpoint that may have the login, and keeps the key in its response.
    Response send(Interceptor.Chain chain, Endpoint endpoint) throws IOException {
        Request request = chain.request();
        if (!MEMBER_LISTS.contains(request.url().encodedPath())) {
            return chain.proceed(request);
        }
        Response response = chain.proceed(request.newBuilder().header(MembershipProof.KEY_HEADER, "?").build());
        String key = response.header(MembershipProof.KEY_HEADER, "");
        if (key.equals(MembershipProof.NO_USERS)) {
            hasNoUsers = true;
        } else if (!key.isEmpty()) {
            hasNoUsers = false;
            keys.put(endpoint, key);
        }
        return response;
    }

    /// Sends a challenge in place of the chain's request. Afterwards, [#isProven] has the result.
    Response challenge(Interceptor.Chain chain, Connection connection, String user) throws IOException {
        Request original = chain.request();
        String challenge = MembershipProof.challenge(UUID.randomUUID().toString(), user);
        Request.Builder request = new Request.Builder().url(original.url().newBuilder().encodedPath(Paths.VERSION).query(null).build())
                .header(MembershipProof.CHALLENGE_HEADER, challenge);
        for (String name : new String[]{"Host", "User-Agent"}) {
            original.headers(name).forEach(value -> request.header(name, value));
        }
        Response response = chain.proceed(request.build());
        byte[] proof = response.header(MembershipProof.PROOF_HEADER, "").getBytes(StandardCharsets.UTF_8);
        String channel = identify(connection.socket());
        if (channel != null && keys.values().stream().map(key -> MembershipProof.proof(key, challenge, channel))
                .anyMatch(expected -> MessageDigest.isEqual(expected.getBytes(StandardCharsets.UTF_8), proof))) {
            proven.add(connection);
        }
        return response;
    }

    private static @Nullable String identify(Socket socket) {
        return socket instanceof SSLSocket tls
                ? MembershipProof.channel(tls.getSession())
                : MembershipProof.channel(socket.getLocalSocketAddress(), socket.getRemoteSocketAddress());
    }
}
