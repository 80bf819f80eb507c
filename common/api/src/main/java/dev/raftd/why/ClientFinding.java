package dev.raftd.why;

import dev.raftd.api.Bytes;
import dev.raftd.api.ClientId;
import dev.raftd.api.KubernetesKey;
import dev.raftd.api.QuotedText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Trouble that clients cause. The rules must also work on evidence from which all prefixes and keys were removed.
///
/// @param client   null if it is not known
/// @param prefix   the prefix or key; null if it is not known, or hidden from the caller
/// @param evidence the observations behind it, one line each
public record ClientFinding(CauseCode code, @Nullable ClientId client, @Nullable Bytes prefix, String sentence, String next,
        List<String> evidence) {
    public ClientFinding {
        evidence = List.copyOf(evidence);
    }

    Cause cause() {
        return new Cause(code, 0, sentence, next, evidence, 0);
    }

    /// For example, `client "10.0.0.7" (grpc-go/1.72.1)`.
    static String name(ClientId client) {
        return "client " + QuotedText.quoted(Bytes.utf8(client.name()))
                + (client.agent().isEmpty() ? "" : " (" + QuotedText.line(client.agent()) + ")");
    }

    /// For example, `"/registry/pods/web/" (pods in namespace web)`.
    static String name(Bytes prefix) {
        KubernetesKey object = KubernetesKey.of(prefix);
        return QuotedText.quoted(prefix) + (object == null ? "" : " (" + QuotedText.line(object.describe()) + ")");
    }

    /// The options of `raftctl limit` that select a client.
    static String selector(ClientId client) {
        String product = product(client);
        return "--client " + word(Bytes.utf8(client.name()), "NAME")
                + (product.isEmpty() ? "" : " --agent " + word(Bytes.utf8(product), "AGENT"));
    }

    /// The start of the user agent, without the version, which may change with the client's next start.
    static String product(ClientId client) {
        return client.agent().split("[/ ]", -1)[0];
    }

    /// A client's text as an argument of a command that the operator may paste. Text that a shell could interpret becomes the placeholder.
    static String word(Bytes text, String placeholder) {
        String word = text.asUtf8();
        if (word != null && word.matches("\\[[0-9a-f:.]+]")) {
            return '"' + word + '"';
        }
        return word != null && word.matches("[\\w/.:][\\w/.:@+,=-]*") ? word : placeholder;
    }
}
