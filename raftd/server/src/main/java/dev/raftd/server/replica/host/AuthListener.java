package dev.raftd.server.replica.host;

import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.AuthState;

/// Observes logins and changes of users and roles. Called on the raft loop, which it must not block, before the proposer is answered.
public interface AuthListener {
    AuthListener NONE = new AuthListener() {
        @Override
        public void loggedIn(long index, AuthCommand.Login login) {}

        @Override
        public void changed(AuthState now) {}
    };

    /// A login or a logout succeeded; its index is not published yet. Not called for entries that were in the log when the member started, because a
    /// restart would otherwise revive expired tokens.
    void loggedIn(long index, AuthCommand.Login login);

    /// A snapshot is about to replace the store, so the logins up to its index are never reported.
    default void entriesSkipped() {}

    /// A state with other users, roles or settings was published. It can contain several changes.
    void changed(AuthState now);
}
