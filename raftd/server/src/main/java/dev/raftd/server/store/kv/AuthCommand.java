package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import java.nio.ByteBuffer;

/// A change of users or roles, or a login.
public sealed interface AuthCommand extends Command {
    record Enable() implements AuthCommand {}

    record Disable() implements AuthCommand {}

    /// @param noPassword whether the user exists only for client certificates; if so, `password` is ignored
    record AddUser(String name, SecretHash password, boolean noPassword) implements AuthCommand {}

    record DeleteUser(String name) implements AuthCommand {}

    record ChangePassword(String name, SecretHash password) implements AuthCommand {}

    record GrantRole(String user, String role) implements AuthCommand {}

    record RevokeRole(String user, String role) implements AuthCommand {}

    record AddRole(String name) implements AuthCommand {}

    /// Also takes the role from all users.
    record DeleteRole(String name) implements AuthCommand {}

    /// Replaces the role's permission on the same range, if there is one.
    record GrantPermission(String role, KeyPermission permission) implements AuthCommand {}

    record RevokePermission(String role, Bytes key, Bytes rangeEnd) implements AuthCommand {}

    /// Announces a token to all members, and changes nothing in the store. Rejected unless [AuthState#isLoginValid].
    ///
    /// A logout uses the same entry, with the index of the login in place of the hash. To release 0.6.0, that is a token that matches
    /// nothing.
    ///
    /// @param authRevision the revision of the state against which the proposer verified the password
    /// @param token        only a hash, so that a copy of the log gives no access
    record Login(String user, long authRevision, SecretHash token) implements AuthCommand {
        public static Login logout(String user, long authRevision, long loginIndex) {
            return new Login(user, authRevision, new SecretHash(Bytes.of(ByteBuffer.allocate(Long.BYTES).putLong(loginIndex).array())));
        }

        /// The index of the login that this entry revokes; 0 if it is no logout.
        public long revokedIndex() {
            return token.bytes().size() == Long.BYTES ? ByteBuffer.wrap(token.bytes().array()).getLong() : 0;
        }
    }
}
