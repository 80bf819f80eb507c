package dev.raftd.ctl.chart;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.ctl.chart.KubernetesApi.ChangeGuard;
import dev.raftd.ctl.chart.KubernetesApi.Kind;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Runs `raftd chart-volume` in pods. Each claim needs a pod of its own, because the volumes may be on different nodes.
record VolumePods(KubernetesApi api, RestorePlan plan, Consumer<String> log) {
    private static final String CONTAINER = "restore";
    private static final int ALREADY_RESTORED = 10;
    /// One minute of pauses.
    private static final int ROLE_ATTEMPTS = 120;
    private static final Pattern CREDENTIALS = Pattern
            .compile("(?i)AWS_ACCESS_KEY_ID|AWS_ROLE_ARN|AWS_CONTAINER_CREDENTIALS|backup.s3.(access.key|credentials.file)|envFrom");

    /// Runs a step on all claims in parallel. Returns whether one of them reports that the restore is complete.
    ///
    /// @param template the plan's key for the pod
    /// @param claims   their names; an empty name stands for a temporary directory
    boolean run(String template, String step, List<String> claims) throws HookException {
        Map<String, String> pods = new LinkedHashMap<>();
        try {
            for (String claim : claims) {
                ObjectNode pod = forClaim(plan.object(template), step, claim);
                String name = pod.at("/metadata/generateName").asText() + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
                pod.withObject("/metadata").put("name", name);
                plan.own(pod);
                pods.put(name, claim.isEmpty() ? "rehearsal" : claim);
                boolean needsRole = step.equals(RestoreSite.Step.STAGE.name()) && plan.text("source").startsWith("s3://")
                        && !hasCredentials(pod);
                if (!needsRole || !createWithRole(name, pod)) {
                    var _ = api.create(Kind.PODS, pod, plan::requireCurrent);
                }
            }
            boolean isRestored = false;
            for (Map.Entry<String, String> pod : pods.entrySet()) {
                isRestored |= finish(pod.getKey(), pod.getValue()) == ALREADY_RESTORED;
            }
            return isRestored;
        } catch (HookException e) {
            abandon(pods.keySet());
            throw e;
        }
    }

    /// Helm may leave the plan that owns the pods. A pod that starts later must not change a volume.
    private void abandon(Set<String> names) {
        try {
            for (String name : names) {
                api.delete(Kind.PODS, name, ChangeGuard.NONE);
            }
        } catch (HookException e) {
            log.accept("cannot delete the pods of the restore: " + e.getMessage());
        }
    }

    /// The webhook of EKS admits a pod without its role until it has learned of the service account. Returns false if no role appears.
    private boolean createWithRole(String name, ObjectNode pod) throws HookException {
        for (int attempt = 0; attempt < ROLE_ATTEMPTS; attempt++) {
            if (hasCredentials(api.dryRun(Kind.PODS, pod))) {
                if (hasCredentials(api.create(Kind.PODS, pod, plan::requireCurrent))) {
                    return true;
                }
                // another replica of the webhook has answered
                api.delete(Kind.PODS, name, ChangeGuard.NONE);
                plan.await(() -> api.exists(Kind.PODS, name) ? "the pod " + name + " still exists" : null, "repeat the restore");
            }
            plan.pause();
        }
        log.accept("no webhook has added a role for S3 to the pod, so it starts without one; if this upgrade gives the service account '"
                + pod.at("/spec/serviceAccountName").asText() + "' its role, do that in a separate upgrade first");
        return false;
    }

    private static boolean hasCredentials(JsonNode pod) {
        return pod.at("/spec/containers").valueStream()
                .anyMatch(
                        container -> container.path("name").asText().equals(CONTAINER) && CREDENTIALS.matcher(container.toString()).find());
    }

    private static ObjectNode forClaim(ObjectNode pod, String step, String claim) {
        pod.withArray("/spec/containers/0/args").insert(0, "--step=" + step);
        // a pod that has one claim in two volumes never starts
        ObjectNode volume = (ObjectNode) pod.at("/spec/volumes").valueStream()
                .filter(other -> claim.equals(other.at("/persistentVolumeClaim/claimName").textValue())).findFirst()
                .orElseGet(() -> pod.withArray("/spec/volumes").addObject().put("name", "data"));
        if (claim.isEmpty()) {
            volume.putObject("emptyDir");
        } else {
            volume.putObject("persistentVolumeClaim").put("claimName", claim);
            if (pod.at("/spec/containers/0/env/0") instanceof ObjectNode podName) {
                podName.put("value", claim.substring("data-".length()));
            }
        }
        pod.withArray("/spec/containers/0/volumeMounts").addObject().put("mountPath", "/var/lib/raftd").set("name", volume.get("name"));
        return pod;
    }

    /// Waits for a pod's command, and returns its exit status unless it has failed.
    private int finish(String name, String purpose) throws HookException {
        plan.await(() -> notStarted(read(name), purpose),
                "see 'kubectl get events'; if the volume or its node is lost, delete the claim; then repeat the restore");
        JsonNode end = state(read(name)).path("terminated");
        while (end.isMissingNode()) {
            plan.pause();
            end = state(read(name)).path("terminated");
        }
        int status = end.required("exitCode").asInt();
        boolean hasFailed = status != 0 && status != ALREADY_RESTORED;
        output(name).lines().forEach(line -> log.accept(purpose + ": " + line));
        api.delete(Kind.PODS, name, ChangeGuard.NONE);
        if (hasFailed) {
            throw new HookException("the pod for " + purpose + " ended with status " + status + " (" + end.path("reason").asText() + ")",
                    "correct the fault, and repeat the restore");
        }
        return status;
    }

    /// The restore must not depend on the connection from the API server to a kubelet.
    private String output(String name) {
        try {
            return api.log(name, CONTAINER);
        } catch (HookException e) {
            return "no output: " + e.getMessage();
        }
    }

    private JsonNode read(String name) throws HookException {
        JsonNode pod = api.get(Kind.PODS, name);
        if (pod.isMissingNode() || (pod.at("/status/phase").asText().equals("Failed") && !state(pod).has("terminated"))) {
            throw new HookException("the pod " + name + " did not finish: " + pod.at("/status/message").asText("it was deleted"),
                    "repeat the restore");
        }
        return pod;
    }

    private static @Nullable String notStarted(JsonNode pod, String purpose) {
        return state(pod).has("running") || state(pod).has("terminated")
                ? null
                : "the pod for " + purpose + " has not started: "
                        + String.join("; ", pod.path("status").findValuesAsText("message").stream().distinct().toList());
    }

    /// The pod's phase would also depend on injected containers.
    private static JsonNode state(JsonNode pod) {
        return pod.at("/status/containerStatuses").valueStream().filter(status -> status.path("name").asText().equals(CONTAINER))
                .findFirst().orElse(MissingNode.getInstance()).path("state");
    }
}
