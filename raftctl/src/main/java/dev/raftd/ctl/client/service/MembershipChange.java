package dev.raftd.ctl.client.service;

import dev.raftd.api.MemberAddRequest;
import dev.raftd.api.MemberReplaceRequest;
import dev.raftd.api.Paths;
import org.jspecify.annotations.Nullable;

/// The HTTP request for a membership change.
///
/// @param body JSON body, null for none
public record MembershipChange(String method, String path, @Nullable Object body) {
    public static MembershipChange add(MemberAddRequest member) {
        return new MembershipChange("POST", Paths.MEMBERS, member);
    }

    public static MembershipChange replace(long oldId, MemberReplaceRequest member) {
        return new MembershipChange("POST", path(oldId) + "/" + Paths.REPLACE, member);
    }

    public static MembershipChange promote(long id) {
        return new MembershipChange("POST", path(id) + "/" + Paths.PROMOTE, null);
    }

    public static MembershipChange remove(long id) {
        return new MembershipChange("DELETE", path(id), null);
    }

    private static String path(long id) {
        return Paths.MEMBERS + "/" + Long.toUnsignedString(id);
    }
}
