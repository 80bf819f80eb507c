package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A member of the cluster.
///
/// @param clientUrl         the client URL it advertises; null until it has announced one
/// @param pendingRole       its pending automatic role change; null for none
/// @param furtherClientUrls client URLs that it advertises besides the first one; `raftd etcd` can advertise several
/// @param name              the name given with `raftd etcd --name`, or `member-ID`; null until it has announced one
public record Member(long id, String peerUrl, @Nullable String clientUrl, boolean learner,
        boolean leader, @Nullable PendingRole pendingRole, @Nullable String name,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable List<String> furtherClientUrls) {
    public Member {
        Objects.requireNonNull(peerUrl);
        furtherClientUrls = furtherClientUrls == null ? List.of() : List.copyOf(furtherClientUrls);
    }

    /// A pending role change that the leader completes automatically.
    ///
    /// @param becomes    `voter` for a learner that is catching up, `removed` for a member that is being replaced or removed
    /// @param replaces   the member that the new voter replaces, 0 for none
    /// @param replacedBy the member that replaces it, 0 for none
    /// @param waitsFor   why the learner has no vote yet, such as `120 entries behind`; null for `removed`, or if the responding member
    ///                   does not know
    public record PendingRole(String becomes, long replaces, long replacedBy, @Nullable String waitsFor) {
        public static final String VOTER = "voter";
        public static final String REMOVED = "removed";
    }
}
