package dev.raftd.why;

import dev.raftd.api.Bytes;
import dev.raftd.api.ClientId;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.ClientsResponse.ClientLoad;
import dev.raftd.api.KubernetesKey;
import dev.raftd.api.QuotedText;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Chooses what to limit. All requests of Kubernetes pass its API server, so a limit on that client would throttle the whole control plane.
final class LimitAdvice {
    private static final Bytes REGISTRY = Bytes.utf8("/registry/");

    private final Set<ClientId> clients = new HashSet<>();
    /// The clients that use Kubernetes' keys, or are named like an API server.
    private final Set<ClientId> apiServers = new HashSet<>();

    LimitAdvice(ClientsResponse recent, ClientsResponse hour) {
        for (ClientsResponse period : List.of(recent, hour)) {
            for (ClientLoad row : period.clients()) {
                clients.add(row.client());
                if (hasApiServerName(row.client()) || isInRegistry(row.prefix()) || isInRegistry(row.watchedPrefix())) {
                    apiServers.add(row.client());
                }
            }
            period.prefixes().stream().filter(row -> isInRegistry(row.prefix())).forEach(row -> apiServers.add(row.client()));
        }
    }

    private static boolean hasApiServerName(ClientId client) {
        return client.name().contains("apiserver") || client.agent().contains("apiserver");
    }

    private static boolean isInRegistry(@Nullable Bytes prefix) {
        return prefix != null && prefix.startsWith(REGISTRY);
    }

    /// Whether a prefix has no key of Kubernetes.
    private static boolean isBesideRegistry(@Nullable Bytes prefix) {
        return prefix != null && !isInRegistry(prefix) && !REGISTRY.startsWith(prefix);
    }

    /// Whether a client's load on a prefix comes from Kubernetes. A program in Go on the API server's machine can count as the same client.
    boolean isKubernetes(@Nullable ClientId client, @Nullable Bytes prefix) {
        return isInRegistry(prefix)
                || (client != null && (hasApiServerName(client) || (apiServers.contains(client) && !isBesideRegistry(prefix))));
    }

    /// The command that limits a client, but not an API server with the same name.
    String command(ClientId client, @Nullable Bytes prefix, String option) {
        if (apiServers.stream().anyMatch(server -> covers(client, server))) {
            return prefix != null && isBesideRegistry(prefix)
                    ? prefixCommand(prefix, option)
                    : "'raftctl limit', but give it its own user first, because it shares its name with the Kubernetes API server";
        }
        boolean coversOthers = clients.stream().anyMatch(other -> !other.equals(client) && covers(client, other));
        // the prefixes may be hidden from the caller
        boolean mayBeApiServer = prefix == null && client.agent().startsWith("grpc-go/");
        return "'raftctl limit set " + ClientFinding.selector(client) + " " + option + "'"
                + (coversOthers ? ", which also limits other clients with that name" : "")
                + (mayBeApiServer ? ", unless it is a Kubernetes API server" : "");
    }

    private static boolean covers(ClientId limited, ClientId other) {
        return other.name().equals(limited.name()) && other.agent().startsWith(ClientFinding.product(limited));
    }

    static String prefixCommand(Bytes prefix, String option) {
        return "'raftctl limit set --prefix " + ClientFinding.word(prefix, "PREFIX") + " " + option + "'";
    }

    /// Kubernetes tolerates the loss of events. A refused write of another resource can end a leader's lease or block a deletion.
    static boolean isEvents(Bytes prefix) {
        KubernetesKey key = KubernetesKey.of(prefix);
        return key != null && key.resource().equals("events");
    }

    /// For example, `pods in namespace web`.
    static String resource(@Nullable Bytes prefix) {
        KubernetesKey key = prefix == null ? null : KubernetesKey.of(prefix);
        return key == null ? "the busiest resource in 'raftctl clients --prefixes'" : QuotedText.line(key.describe());
    }
}
