package dev.raftd.ctl.kubernetes;

import static dev.raftd.ctl.kubernetes.TreeReader.NODES;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.api.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// An object without its status and without what the cluster has assigned, so that `kubectl apply` can create it again.
///
/// @param warnings   what may still go wrong; each completes a sentence that begins with the object
/// @param isFinished whether it is a Job or a Pod that has run to its end; without its status, Kubernetes would run it again
public record ApplyForm(ObjectNode object, List<String> warnings, boolean isFinished) {
    private static final String TOKEN_TYPE = "kubernetes.io/service-account-token";
    private static final String ACCOUNT_ANNOTATION = "kubernetes.io/service-account.";
    /// The last two are set as soon as the result is decided, while the Job's Pods terminate.
    private static final List<String> FINAL_JOB_CONDITIONS = List.of("Complete", "Failed", "SuccessCriteriaMet", "FailureTarget");
    private static final List<String> FINAL_POD_PHASES = List.of("Succeeded", "Failed");
    private static final List<String> ASSIGNED_METADATA = List.of("uid", "resourceVersion", "generation", "selfLink", "managedFields",
            "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds");
    private static final List<String> ASSIGNED_ANNOTATIONS = List.of("kubectl.kubernetes.io/last-applied-configuration",
            "deployment.kubernetes.io/revision", "deprecated.daemonset.template.generation", "pv.kubernetes.io/bind-completed",
            "pv.kubernetes.io/bound-by-controller");
    /// The API server adds them when a deletion begins.
    private static final List<String> DELETION_FINALIZERS = List.of("foregroundDeletion", "orphan",
            "customresourcecleanup.apiextensions.k8s.io");
    private static final List<String> JOB_UID_LABELS = List.of("controller-uid", "batch.kubernetes.io/controller-uid");
    private static final Pattern BUILT_IN_PRERELEASE = Pattern.compile("[a-z.]+\\.k8s\\.io/v\\d+(alpha|beta)\\d+");
    private static final FieldPath SPEC = FieldPath.ROOT.field("spec");

    public static ApplyForm of(Bytes stored) throws UndecodableException {
        TreeReader trees = new TreeReader();
        JsonNode value = StoredValue.decode(stored, trees);
        if (!StoredValue.isObject(value) || !(value instanceof ObjectNode object)) {
            throw new UndecodableException("is not a Kubernetes object", "remove --for-apply");
        }
        ObjectNode metadata = child(object, "metadata");
        ObjectNode spec = child(object, "spec");
        List<String> warnings = new ArrayList<>();
        boolean isFinished = isFinished(object);
        switch (StoredValue.groupKind(object)) {
            case "Secret" -> removeAccountToken(object, warnings);
            case "Service" -> releaseAddresses(object, spec);
            case "Pod" -> {
                removeIfAssigned(object, spec, SPEC, "nodeName");
                // a new Pod must not have any
                spec.remove("ephemeralContainers");
            }
            // with the uid of a deleted claim, the volume would be released, and perhaps deleted
            case "PersistentVolume" -> child(spec, "claimRef").remove(List.of("uid", "resourceVersion"));
            case "Job.batch" -> removeGeneratedSelector(metadata, spec);
            case "CustomResourceDefinition.apiextensions.k8s.io" -> convertDefinition(object, spec);
            default -> {
                // only the metadata has assigned fields
            }
        }
        object.remove("status");
        metadata.remove(ASSIGNED_METADATA);
        child(metadata, "annotations").remove(ASSIGNED_ANNOTATIONS);
        if (metadata.get("finalizers") instanceof ArrayNode finalizers) {
            finalizers.removeIf(finalizer -> DELETION_FINALIZERS.contains(finalizer.asText()));
        }
        metadata.removeIf(field -> field.isContainerNode() && field.isEmpty());
        if (trees.hasUnknownFields()) {
            warnings.add("has fields that this raftctl does not know; replace their numbers with names, or remove them");
        }
        JsonNode owner = object.path("metadata").path("ownerReferences").path(0);
        if (!owner.isMissingNode()) {
            warnings.add("belongs to " + owner.path("kind").asText() + " " + owner.path("name").asText()
                    + "; if that was deleted, too, remove ownerReferences, or Kubernetes deletes the object again");
        }
        if (StoredValue.groupKind(object).equals("PersistentVolumeClaim") && spec.has("volumeName")) {
            warnings.add("stays Pending while its volume is Released; free that with: kubectl patch pv VOLUME -p "
                    + "'{\"spec\":{\"claimRef\":{\"uid\":null}}}'");
        }
        String apiVersion = object.path("apiVersion").asText();
        if (Schemas.isSameAsV1(apiVersion, object.path("kind").asText())) {
            object.put("apiVersion", apiVersion.substring(0, apiVersion.indexOf('/')) + "/v1");
            warnings.add("is stored as " + apiVersion + ", and printed as v1; if 'kubectl api-versions' lacks v1, change apiVersion back");
        } else if (BUILT_IN_PRERELEASE.matcher(apiVersion).matches()) {
            warnings.add("is stored as " + apiVersion + "; if 'kubectl api-versions' lacks that, convert it to a version in that list");
        }
        return new ApplyForm(object, warnings, isFinished);
    }

    private static boolean isFinished(ObjectNode object) {
        JsonNode status = object.path("status");
        return switch (StoredValue.groupKind(object)) {
            case "Pod" -> FINAL_POD_PHASES.contains(status.path("phase").asText());
            case "Job.batch" -> status.path("conditions").valueStream().anyMatch(
                    condition -> FINAL_JOB_CONDITIONS.contains(condition.path("type").asText())
                            && condition.path("status").asText().equals("True"));
            default -> false;
        };
    }

    /// Kubernetes deletes a token Secret that has the uid of another account, and the token contains that uid, too. It fills in both.
    private static void removeAccountToken(ObjectNode secret, List<String> warnings) {
        if (secret.path("type").asText().equals(TOKEN_TYPE)) {
            ObjectNode annotations = child(secret.path("metadata"), "annotations");
            annotations.remove(ACCOUNT_ANNOTATION + "uid");
            child(secret, "data").remove("token");
            warnings.add("gets a new token, which its clients may need; create ServiceAccount "
                    + annotations.path(ACCOUNT_ANNOTATION + "name").asText() + " first, or Kubernetes deletes the Secret again");
        }
    }

    /// An object that is not attached to the parent, if that has none under the name.
    private static ObjectNode child(JsonNode parent, String name) {
        return parent.get(name) instanceof ObjectNode child ? child : NODES.objectNode();
    }

    private static void removeIfAssigned(ObjectNode object, ObjectNode parent, FieldPath path, String name) {
        if (ManagedFields.isAssigned(object, path.field(name))) {
            parent.remove(name);
        }
    }

    /// Another Service may have the assigned address and ports by now. Those that a client has chosen stay.
    private static void releaseAddresses(ObjectNode service, ObjectNode spec) {
        boolean isAssigned = Stream.of("clusterIP", "clusterIPs").allMatch(name -> ManagedFields.isAssigned(service, SPEC.field(name)));
        if (isAssigned && !spec.path("clusterIP").asText().equals("None")) {
            spec.remove(List.of("clusterIP", "clusterIPs"));
        }
        removeIfAssigned(service, spec, SPEC, "healthCheckNodePort");
        for (JsonNode element : spec.path("ports")) {
            if (element instanceof ObjectNode port && port.has("nodePort")) {
                removeIfAssigned(service, port, SPEC.field("ports").element("", port), "nodePort");
            }
        }
    }

    /// The API server rejects a selector that has the uid of another Job.
    private static void removeGeneratedSelector(ObjectNode metadata, ObjectNode spec) {
        if (!spec.path("manualSelector").asBoolean()) {
            spec.remove("selector");
            child(metadata, "labels").remove(JOB_UID_LABELS);
            child(spec.path("template").path("metadata"), "labels").remove(JOB_UID_LABELS);
        }
    }

    /// The stored version, v1beta1, has what all versions of a resource share once, in the spec.
    private static void convertDefinition(ObjectNode definition, ObjectNode spec) {
        if (!definition.path("apiVersion").asText().endsWith("/v1beta1")) {
            return;
        }
        definition.put("apiVersion", "apiextensions.k8s.io/v1");
        spec.remove("version");
        if (!spec.path("preserveUnknownFields").asBoolean()) {
            spec.remove("preserveUnknownFields");
        }
        move(spec, "validation", spec, "schema");
        for (String shared : List.of("schema", "subresources", "additionalPrinterColumns", "selectableFields")) {
            JsonNode value = spec.remove(shared);
            for (JsonNode element : spec.path("versions")) {
                if (value != null && element instanceof ObjectNode version) {
                    version.set(shared, value);
                }
            }
        }
        for (JsonNode version : spec.path("versions")) {
            for (JsonNode element : version.path("additionalPrinterColumns")) {
                if (element instanceof ObjectNode column) {
                    move(column, "JSONPath", column, "jsonPath");
                }
            }
        }
        ObjectNode conversion = child(spec, "conversion");
        ObjectNode webhook = NODES.objectNode();
        move(conversion, "webhookClientConfig", webhook, "clientConfig");
        move(conversion, "conversionReviewVersions", webhook, "conversionReviewVersions");
        if (!webhook.isEmpty()) {
            conversion.set("webhook", webhook);
        }
    }

    private static void move(ObjectNode from, String name, ObjectNode to, String newName) {
        JsonNode value = from.remove(name);
        if (value != null) {
            to.set(newName, value);
        }
    }
}
