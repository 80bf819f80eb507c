package dev.raftd.server.store.kv;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The store's data about a member. Raft's configuration determines whether the member votes.
///
/// @param clientUrls the client URLs, separated by commas; null until the member has announced them
/// @param quotaBytes the storage limit; 0 for none, or if the member has not announced it yet
/// @param name       the display name; empty until the member has announced it
public record MemberInfo(long id, String peerUrl, @Nullable String clientUrls, PlannedRole plannedRole, long quotaBytes,
        String name) {
    /// A member with no planned role change.
    public MemberInfo(long id, String peerUrl, @Nullable String clientUrl) {
        this(id, peerUrl, clientUrl, PlannedRole.STAYS, 0, "");
    }

    MemberInfo with(PlannedRole next) {
        return new MemberInfo(id, peerUrl, clientUrls, next, quotaBytes, name);
    }

    /// The first client URL, which the other members use; null until the member has announced it.
    public @Nullable String clientUrl() {
        return clientUrls == null ? null : clientUrls.split(",", 2)[0];
    }

    /// The client URLs after the first one.
    public List<String> furtherClientUrls() {
        return clientUrls == null ? List.of() : List.of(clientUrls.split(",")).stream().skip(1).toList();
    }
}
