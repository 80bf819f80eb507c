package dev.raftd.server.access.gate;

import dev.raftd.api.ClientId;
import dev.raftd.api.Paths;
import dev.raftd.server.network.net.ListenerRole;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The client that sent a request.
///
/// @param address     the client's address, also if another member forwarded the request
/// @param listener    where the request arrived
/// @param isForwarded whether another member forwarded the request; if so, it is not forwarded again
/// @param agent       the user agent, in printable ASCII; empty for none
/// @param connection  tells the connections of this process apart, also those of a Unix socket
/// @param usesRate    whether a limit on the request rate counts the call
public record Caller(String address, ListenerRole listener, boolean isForwarded, Credential credential, String agent, long connection,
        boolean usesRate) {
    private static final String FORWARDED_BY = Paths.FORWARDED_BY.toLowerCase(Locale.ROOT);
    private static final String ADDRESS = "raftd-caller-address";
    private static final String USER = "raftd-caller-user";
    private static final Pattern ADDRESS_TEXT = Pattern.compile("[\\w.:%\\[\\]-]{1,80}");
    private static final String UNIX = "unix";
    private static final String AGENT = "raftd-caller-agent";
    private static final int NAME_LENGTH_MAX = 100;
    private static final AtomicLong CONNECTIONS = new AtomicLong();

    public Caller(String address, ListenerRole listener, boolean isForwarded, Credential credential, String agent, long connection) {
        this(address, listener, isForwarded, credential, agent, connection, true);
    }

    /// A caller without a user agent.
    public Caller(String address, ListenerRole listener, boolean isForwarded, Credential credential) {
        this(address, listener, isForwarded, credential, "", 0);
    }

    /// The other end of a connection.
    public static Caller of(@Nullable SocketAddress remote, ListenerRole listener) {
        return new Caller(remote instanceof InetSocketAddress inet ? text(inet) : UNIX, listener, listener == ListenerRole.PEERS,
                Credential.ABSENT, "", CONNECTIONS.incrementAndGet());
    }

    private static String text(InetSocketAddress address) {
        String host = address.getAddress().getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    /// The caller of one request on this connection. Only a peer can name another caller, and a peer's own certificate never counts.
    ///
    /// @param header  returns a request header by its name in lower case
    /// @param offered the credential in the request or its connection
    public Caller forRequest(Function<String, @Nullable String> header, Credential offered) {
        if (listener != ListenerRole.PEERS) {
            return new Caller(address, listener, isForwarded || header.apply(FORWARDED_BY) != null, offered,
                    agent(header.apply("user-agent")),
                    connection);
        }
        return forwarded(header.apply(ADDRESS), header.apply(USER), header.apply(AGENT));
    }

    /// The caller that this peer names.
    Caller forwarded(@Nullable String named, @Nullable String user, @Nullable String namedAgent) {
        return new Caller(named != null && ADDRESS_TEXT.matcher(named).matches() ? named : address, listener, true,
                ForwardedCredential.decode(user), agent(namedAgent), connection);
    }

    /// The result can be sent in a header again.
    private static String agent(@Nullable String sent) {
        String text = sent == null ? "" : shortened(sent).strip();
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
                return text.replaceAll("[^ -~]", "?");
            }
        }
        return text;
    }

    private static String shortened(String text) {
        return text.length() <= NAME_LENGTH_MAX ? text : text.substring(0, NAME_LENGTH_MAX);
    }

    /// The name under which this caller's requests are counted and limited.
    public ClientId client() {
        String user = user();
        return new ClientId(user == null ? host() : shortened(user), agent);
    }

    public Caller with(Credential other) {
        return other.equals(credential) ? this : new Caller(address, listener, isForwarded, other, agent, connection, usesRate);
    }

    /// The caller of a step that no rate may refuse: it continues a request that was counted, or it releases a lock.
    public Caller exemptFromRate() {
        return new Caller(address, listener, isForwarded, credential, agent, connection, false);
    }

    /// Null unless the caller has proved a name.
    @Nullable
    String user() {
        return credential instanceof Credential.VerifiedUser verified ? verified.name() : null;
    }

    /// The address without its port.
    String host() {
        int colon = address.lastIndexOf(':');
        return colon < 0 ? address : address.substring(0, colon);
    }

    /// The headers from which [#forRequest] restores this caller on another member.
    Map<String, String> forwardingHeaders(long self) {
        return Map.of(FORWARDED_BY, Long.toUnsignedString(self), ADDRESS, address, USER, ForwardedCredential.encode(credential),
                AGENT, agent);
    }
}
