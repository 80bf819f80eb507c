package dev.raftd.api;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A key or prefix under `/registry/`, in Kubernetes' terms.
///
/// @param resource  as `kubectl` names it, such as `nodes` or `widgets.example.com`
/// @param namespace null if the key names none
/// @param name      null for a prefix
public record KubernetesKey(String resource, @Nullable String namespace, @Nullable String name) {
    private static final String REGISTRY = "/registry/";
    /// Services and their endpoints are stored one level deeper.
    private static final Set<String> SERVICE_PARTS = Set.of("specs", "endpoints");

    /// Null if the key is not under `/registry/`, or ends before the resource.
    public static @Nullable KubernetesKey of(Bytes key) {
        String text = key.asUtf8();
        if (text == null || !text.startsWith(REGISTRY)) {
            return null;
        }
        List<String> parts = List.of(text.substring(REGISTRY.length()).split("/", -1));
        String first = parts.getFirst();
        boolean hasGroup = first.contains(".");
        boolean isService = first.equals("services") && parts.size() > 2 && SERVICE_PARTS.contains(parts.get(1));
        int resourceParts = hasGroup || isService ? 2 : 1;
        if (parts.size() <= resourceParts) {
            return null;
        }
        String resource = hasGroup
                ? parts.get(1) + "." + first
                : isService && parts.get(1).equals("endpoints") ? "endpoints" : resource(first);
        List<String> rest = parts.subList(resourceParts, parts.size());
        return new KubernetesKey(resource, rest.size() > 1 ? rest.getFirst() : null, rest.getLast().isEmpty() ? null : rest.getLast());
    }

    private static String resource(String directory) {
        return switch (directory) {
            case "minions" -> "nodes";
            case "controllers" -> "replicationcontrollers";
            case "ingress" -> "ingresses";
            default -> directory;
        };
    }

    /// For example, `pods in namespace default`, or `pods web-1 in namespace default`.
    public String describe() {
        return resource + (name == null ? "" : " " + name) + (namespace == null ? "" : " in namespace " + namespace);
    }
}
