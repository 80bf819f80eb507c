package dev.raftd.why;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.raftd.api.Advice;
import dev.raftd.api.Evidence;
import dev.raftd.api.StatusResponse;
import dev.raftd.api.StoredTexts;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The responses of all members.
///
/// @param foreignMembers endpoints that were queried but belong to another cluster
public record ClusterEvidence(List<Evidence> evidence, List<SilentMember> silent, List<ForeignMember> foreignMembers) {
    public ClusterEvidence {
        evidence = List.copyOf(evidence);
        silent = List.copyOf(silent);
        foreignMembers = List.copyOf(foreignMembers);
    }

    public ClusterEvidence(List<Evidence> evidence, List<SilentMember> silent) {
        this(evidence, silent, List.of());
    }

    /// Whether the members that answered have only the state with which their cluster was founded or restored. Such a cluster has no
    /// writes to lose.
    public boolean hasNeverHadLeader() {
        return hasNeverHadLeader(evidence);
    }

    /// A client URL is stored only through a leader, but entries that are not applied yet may contain one.
    static boolean hasNeverHadLeader(Collection<Evidence> members) {
        return !members.isEmpty() && members.stream().allMatch(e -> {
            StatusResponse status = e.status();
            boolean hasAppliedAll = status != null && status.log().applied() > 0 && status.log().applied() == status.log().lastIndex();
            return hasAppliedAll && e.lead() == 0 && e.members().stream().allMatch(member -> member.clientUrl() == null);
        });
    }

    /// A member of another cluster.
    public record ForeignMember(String url, String clusterId) {}

    /// A member that returned no evidence.
    ///
    /// @param id  0 if it is unknown which member has this URL
    /// @param url null if the member has not announced one
    /// @param explanation null unless the member waits, or the TLS handshake has failed
    public record SilentMember(long id, @Nullable String url, FailureKind how, String detail,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Explanation explanation) {
        public SilentMember {
            explanation = explanation == null ? storedExplanation(how, detail) : explanation;
        }

        public SilentMember(long id, @Nullable String url, FailureKind how, String detail) {
            this(id, url, how, detail, null);
        }

        /// An old bundle has only the detail: `REASON; NEXT` for TLS, and `CODE: REASON` for a member that waits.
        private static @Nullable Explanation storedExplanation(FailureKind how, String detail) {
            if (how == FailureKind.TLS) {
                Advice advice = StoredTexts.handshakeAdvice(detail);
                return new Explanation(CauseCode.CLIENT_REFUSED, advice.fault(),
                        Objects.requireNonNullElse(advice.next(), CauseCode.CLIENT_REFUSED.next()));
            }
            return StoredTexts.codeAndReason(detail).map(parts -> WaitingMembers.explanation(parts.getKey(), parts.getValue()))
                    .orElse(null);
        }

        /// Why a member that is running gave no evidence.
        public record Explanation(CauseCode code, String sentence, String next) {}

        /// How the request failed.
        public enum FailureKind {
            /// The machine rejected the connection: no process listens on the port.
            REFUSED,
            /// No connection could be established.
            UNREACHABLE,
            /// The connection was accepted, but no response arrived.
            NO_ANSWER,
            /// The member's URL is unknown.
            NO_URL,
            /// The response was not evidence.
            OTHER,
            /// The member is running, but raftctl has no TLS connection to it.
            TLS,
            /// The request needs a login, but the URL has not proven to be a member. That says nothing about the member's health.
            NOT_ASKED
        }
    }
}
