package dev.raftd.ctl.kubernetes;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.kubernetes.client.proto.Meta;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The protobuf schemas of Kubernetes' kinds, and how their fields appear in JSON.
final class Schemas {
    /// The first word of a built-in group, and the version. The library names its classes after them.
    private static final Pattern API_VERSION = Pattern.compile("(?:([a-z]{1,40})(?:[a-z.]{0,40}\\.k8s\\.io)?/)?(v[a-z0-9]{1,20})");
    /// Versions, or kinds in them, that have the fields of v1. Kubernetes still stores them in the first release that serves v1.
    private static final List<String> SAME_AS_V1 = List.of("flowcontrol.apiserver.k8s.io/v1beta3", "resource.k8s.io/v1beta2",
            "networking.k8s.io/v1beta1 IPAddress", "networking.k8s.io/v1beta1 ServiceCIDR", "storage.k8s.io/v1beta1 VolumeAttributesClass",
            "admissionregistration.k8s.io/v1beta1 ValidatingAdmissionPolicy",
            "admissionregistration.k8s.io/v1beta1 ValidatingAdmissionPolicyBinding");
    /// By the full name of a message.
    private static final Map<String, List<String>> RULES = readRules();

    /// The words of `json-rules.txt` for one field.
    record JsonRule(String name, boolean omitsEmpty, boolean isNullIfAbsent, boolean isInlined) {}

    private Schemas() {}

    /// For a kind that the library does not know, a schema that has only the metadata.
    static Descriptor of(String apiVersion, String kind) {
        FileDescriptor file = file(apiVersion, isSameAsV1(apiVersion, kind));
        Descriptor known = file == null ? null : file.findMessageTypeByName(kind);
        return known != null ? known : Meta.getDescriptor().findMessageTypeByName("PartialObjectMetadata");
    }

    static boolean isSameAsV1(String apiVersion, String kind) {
        return SAME_AS_V1.contains(apiVersion) || SAME_AS_V1.contains(apiVersion + " " + kind);
    }

    private static @Nullable FileDescriptor file(String apiVersion, boolean isSameAsV1) {
        Matcher parts = API_VERSION.matcher(apiVersion);
        if (!parts.matches()) {
            return null;
        }
        String word = Objects.requireNonNullElse(parts.group(1), "");
        String group = word.equals("internal") ? "apiserverinternal" : word;
        String name = "io.kubernetes.client.proto." + capitalized(isSameAsV1 ? "v1" : parts.group(2)) + capitalized(group);
        try {
            FileDescriptor file = (FileDescriptor) Class.forName(name).getMethod("getDescriptor").invoke(null);
            // the other packages have recursive schemas, and the API server stores their objects as JSON
            return file.getPackage().startsWith("k8s.io.api.") ? file : null;
        } catch (ClassNotFoundException e) {
            return null;
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot read the schemas in " + name, e);
        }
    }

    private static String capitalized(String word) {
        return word.isEmpty() ? word : word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1);
    }

    static JsonRule rule(FieldDescriptor field) {
        List<String> words = RULES.getOrDefault(field.getContainingType().getFullName(), List.of());
        String name = field.getName();
        String renaming = name + "=";
        return new JsonRule(
                words.stream().filter(word -> word.startsWith(renaming)).map(word -> word.substring(renaming.length())).findAny()
                        .orElse(name),
                words.contains("-" + name), words.contains("?" + name), words.contains("+" + name));
    }

    private static Map<String, List<String>> readRules() {
        Map<String, List<String>> rules = new HashMap<>();
        try (InputStream in = Objects.requireNonNull(Schemas.class.getResourceAsStream("json-rules.txt"))) {
            String protoPackage = "";
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
                if (line.startsWith("[")) {
                    protoPackage = line.substring(1, line.length() - 1);
                } else if (!line.isEmpty() && !line.startsWith("#")) {
                    List<String> words = List.of(line.split(" "));
                    rules.put(protoPackage + "." + words.getFirst(), words.subList(1, words.size()));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return rules;
    }
}
