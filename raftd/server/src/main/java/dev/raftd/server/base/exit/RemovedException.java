package dev.raftd.server.base.exit;

import dev.raftd.MemberIds;

/// The member was removed from its cluster, and the remaining members can work without it.
public final class RemovedException extends Exception {
    private static final long serialVersionUID = 1L;

    public RemovedException(long id) {
        super(MemberIds.member(id) + " was removed from its cluster; to use this machine again, add a member with a new id"
                + " ('raftctl members add') and start it with an empty --data-dir");
    }
}
