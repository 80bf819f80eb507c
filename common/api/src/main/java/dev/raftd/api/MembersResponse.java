package dev.raftd.api;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The members as of an applied index.
///
/// @param note what to do next after a change; null for none
public record MembersResponse(String clusterId, long index, List<Member> members, @Nullable String note) {
    public MembersResponse {
        Objects.requireNonNull(clusterId);
        members = List.copyOf(members);
    }

    public MembersResponse withNote(@Nullable String newNote) {
        return new MembersResponse(clusterId, index, members, newNote);
    }
}
