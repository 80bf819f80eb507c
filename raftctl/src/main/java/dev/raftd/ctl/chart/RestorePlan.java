package dev.raftd.ctl.chart;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.ctl.chart.KubernetesApi.Kind;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The ConfigMap in which the chart describes a restore. Every Helm operation replaces it, which cancels a restore that still runs.
/// So does the end of its [HelmRevision].
final class RestorePlan {
    /// Shorter than Helm's default timeout, so that the operator sees the reason.
    static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final Duration POLL = Duration.ofMillis(500);

    interface Condition {
        /// What is still missing; null if nothing is.
        @Nullable
        String obstacle() throws HookException;
    }

    private final KubernetesApi api;
    private final String name;
    private final JsonNode configMap;
    private final HelmRevision revision;

    RestorePlan(KubernetesApi api, String name) throws HookException {
        this.api = api;
        this.name = name;
        configMap = api.get(Kind.CONFIG_MAPS, name);
        if (text("source").isEmpty()) {
            throw cancelled();
        }
        revision = new HelmRevision(api, text("helmRecord"));
        revision.requirePending();
    }

    String text(String key) {
        return configMap.path("data").path(key).asText();
    }

    /// A new copy of an object that the chart has rendered.
    ObjectNode object(String key) throws HookException {
        return (ObjectNode) KubernetesApi.parse(text(key));
    }

    /// Lets Kubernetes delete an object together with the plan.
    void own(ObjectNode object) {
        object.withArray("/metadata/ownerReferences").addObject().put("apiVersion", "v1").put("kind", "ConfigMap").put("name", name)
                .set("uid", configMap.at("/metadata/uid"));
    }

    void requireCurrent() throws HookException {
        revision.requirePending();
        JsonNode now = api.get(Kind.CONFIG_MAPS, name);
        if (!now.at("/metadata/uid").equals(configMap.at("/metadata/uid")) || !now.path("data").equals(configMap.path("data"))) {
            throw cancelled();
        }
    }

    /// @param next what the operator can do if the time runs out
    void await(Condition condition, String next) throws HookException {
        // counts the pauses, so that an outage of the API server does not use up the time
        long pauses = 0;
        for (String obstacle = condition.obstacle(); obstacle != null; obstacle = condition.obstacle()) {
            if (++pauses > PATIENCE.dividedBy(POLL)) {
                throw new HookException("after " + PATIENCE.toMinutes() + " minutes, " + obstacle, next);
            }
            pause();
        }
    }

    void pause() throws HookException {
        try {
            Thread.sleep(POLL);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw cancelled();
        }
        requireCurrent();
    }

    private static HookException cancelled() {
        return new HookException("the restore was cancelled, because Helm gave up waiting or began another operation",
                "to complete it, repeat it with a longer timeout");
    }
}
