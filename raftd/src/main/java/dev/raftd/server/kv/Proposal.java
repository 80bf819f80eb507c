package dev.raftd.server.kv;

import org.jspecify.annotations.Nullable;

/// A command with its envelope: the data of a normal entry.
///
/// @param requestId null if the client did not send one
public record Proposal(ProposalOrigin origin, @Nullable RequestId requestId, Command command) {
    public Proposal {
        // opening a session could evict the session that deduplicates this command
        if (command instanceof Command.OpenSession && requestId instanceof RequestId.SessionRequestId) {
            throw new IllegalArgumentException("a session cannot be opened in another session");
        }
    }
}
