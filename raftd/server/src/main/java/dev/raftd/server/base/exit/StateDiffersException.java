package dev.raftd.server.base.exit;

import dev.raftd.MemberIds;

/// A member whose store differs from the majority's exits, so that `--self-repair` can replace it.
public final class StateDiffersException extends Exception {
    private static final long serialVersionUID = 1L;

    public StateDiffersException(long id) {
        super("the store of " + MemberIds.member(id) + " differs from that of the majority, so the member must be replaced");
    }
}
