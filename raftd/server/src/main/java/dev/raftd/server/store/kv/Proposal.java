package dev.raftd.server.store.kv;

import org.jspecify.annotations.Nullable;

/// A command with its envelope: the data of a normal entry.
///
/// @param requestId null if the client did not send one
public record Proposal(ProposalOrigin origin, Requester requester, @Nullable RequestId requestId, Command command) {
    public Proposal {
        // opening a session could evict the session that deduplicates this command
        if (command instanceof Command.OpenSession && requestId instanceof RequestId.SessionRequestId) {
            throw new IllegalArgumentException("a session cannot be opened in another session");
        }
        if (command instanceof AuthCommand && requestId != null) {
            throw new IllegalArgumentException("a command on users or roles cannot have a request id");
        }
    }

    public Proposal(ProposalOrigin origin, @Nullable RequestId requestId, Command command) {
        this(origin, Requester.ANONYMOUS, requestId, command);
    }

    /// The lowest level at which the command may be proposed.
    public int levelNeeded() {
        return command instanceof TimelineCommand.ClearLosses ? FormatLevel.ROLLBACKS : FormatLevel.WRITTEN_MIN;
    }
}
