package dev.raftd.ctl.session;

import dev.raftd.ctl.client.Endpoint;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The variables `RAFTCTL_*` and `ETCDCTL_*` of one command line. Immutable.
///
/// The two families can describe different clusters, as they do during a move from etcd. So the login of one family never goes to endpoints
/// that only the other family names. Endpoints that the command line names accept the login of both.
final class ClientVariables {
    private static final String OWN = "RAFTCTL_";
    private static final String ETCDCTL = "ETCDCTL_";
    private static final String ENDPOINTS = "ENDPOINTS";

    private final Map<String, String> environment;
    /// The variable that names the endpoints; null if a flag, a shell or the default does.
    private final @Nullable Variable source;

    record Variable(String name, String value) {
        boolean isOwn() {
            return name.startsWith(OWN);
        }

        String family() {
            return isOwn() ? OWN : ETCDCTL;
        }
    }

    /// @param hasEndpoints whether a flag or a shell names the endpoints
    ClientVariables(Map<String, String> environment, boolean hasEndpoints) {
        this.environment = environment;
        source = hasEndpoints ? null : get(ENDPOINTS);
    }

    /// The variable `RAFTCTL_NAME`, or else `ETCDCTL_NAME`. Null if both are missing or empty.
    @Nullable
    Variable get(String name) {
        // 'watch' passes the changed key to its command in RAFTCTL_KEY
        Variable own = named(name.equals("KEY") ? "RAFTCTL_KEY_FILE" : OWN.concat(name));
        return own != null ? own : named(ETCDCTL.concat(name));
    }

    private @Nullable Variable named(String name) {
        String value = environment.getOrDefault(name, "");
        return value.isEmpty() ? null : new Variable(name, value);
    }

    /// Refuses a variable that the command would use, unless it is meant for the command's endpoints.
    ///
    /// @param flag overrides the variable
    void requireSameCluster(Variable used, String flag) throws CommandException {
        if (source == null || source.isOwn() == used.isOwn()) {
            return;
        }
        Variable intended = named(used.family().concat(ENDPOINTS));
        if (intended == null || !words(intended).containsAll(words(source))) {
            throw CommandException.usage("usage", used.name() + " is not used, because the endpoints come from " + source.name(),
                    "unset it or override it with " + flag + "; to use it, name the endpoints with -e");
        }
    }

    private static List<String> words(Variable endpoints) {
        return List.of(endpoints.value().strip().split("\\s*,\\s*", -1));
    }

    /// The endpoints of a command that has none from a flag or a shell.
    ///
    /// @param hasTlsOptions whether an endpoint without a scheme uses TLS
    List<Endpoint> endpoints(boolean hasTlsOptions) throws CommandException {
        if (source == null) {
            if (named("ETCDCTL_DISCOVERY_SRV") != null) {
                throw CommandException.usage("usage", "ETCDCTL_DISCOVERY_SRV is not supported", "name the endpoints with -e");
            }
            return hasTlsOptions ? Endpoint.list("127.0.0.1:2379", true) : List.of(Endpoint.DEFAULT);
        }
        Variable insecure = source.isOwn() ? null : named("ETCDCTL_INSECURE_TRANSPORT");
        try {
            return Endpoint.list(source.value(), hasTlsOptions || (insecure != null && !isTrue(insecure)));
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("usage", source.name() + ": " + e.getMessage(), "correct it, or use -e");
        }
    }

    static boolean isTrue(Variable variable) throws CommandException {
        return switch (variable.value().toLowerCase(Locale.ROOT)) {
            case "true", "t", "1" -> true;
            case "false", "f", "0" -> false;
            default -> throw CommandException.usage("usage", variable.name() + ": '" + variable.value() + "' is not a boolean",
                    "use true or false");
        };
    }
}
