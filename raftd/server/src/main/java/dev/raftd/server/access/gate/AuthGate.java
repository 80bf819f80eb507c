package dev.raftd.server.access.gate;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Paths;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.replica.pending.AuthFailures;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.replica.pending.KeyWriteReply;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.AuthRefusal;
import dev.raftd.server.store.kv.AuthRole;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.AuthUser;
import dev.raftd.server.store.kv.SecretHash;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.WriteResult;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// Logins, and calls on users and roles. Its reads are linearizable, and never hand out a password's hash. Thread-safe.
public final class AuthGate {
    public record AuthStatus(boolean isEnabled, long revision) {}

    private final Guard guard;
    private final Tokens tokens;
    private final Passwords passwords;
    private final Auditor auditor;

    AuthGate(Guard guard, Tokens tokens, Passwords passwords, Auditor auditor) {
        this.guard = guard;
        this.tokens = tokens;
        this.passwords = passwords;
        this.auditor = auditor;
    }

    /// Answers with a token.
    public void authenticate(Caller caller, String name, Bytes password, Reply<String> reply) {
        authenticate(caller, name, password, tokens::issue, reply);
    }

    /// Answers with a token that [#logOut] can revoke.
    public void logIn(Caller caller, String name, Bytes password, Reply<String> reply) {
        authenticate(caller, name, password, tokens::issueRevocable, reply);
    }

    /// Revokes the caller's token on all members, and ends its streams. Answers with the store's revision.
    public void logOut(Caller caller, Reply<Long> reply) {
        AuthState state = guard.auth();
        if (!state.isEnabled()) {
            reply.failed(refusal(AuthRefusal.Reason.NOT_ENABLED, ""));
        } else if (caller.credential() instanceof Credential.VerifiedUser user && user.revocable() != null) {
            Reply<Long> audited = result -> {
                auditor.login(caller, user.name(), "logout", result);
                reply.answer(result);
            };
            guard.write(caller.with(Credential.ABSENT).exemptFromRate(),
                    AuthCommand.Login.logout(user.name(), state.revision(), user.revocable().index()), null,
                    applied(audited, done -> done.result().revision()));
        } else {
            reply.failed(Failure.notApplied(ErrorCode.INVALID_ARGUMENT, "only a token from " + Paths.LOGIN + " can be revoked"));
        }
    }

    private interface Issuer {
        void issue(Caller caller, String user, long authRevision, Reply<String> reply);
    }

    private void authenticate(Caller caller, String name, Bytes password, Issuer issuer, Reply<String> unmetered) {
        Reply<String> reply = guard.meter().other(caller).until(unmetered, (call, _) -> call.end());
        read(caller, Action.Administration.READ_AUTH_STATUS, reply, state -> {
            if (!state.isEnabled()) {
                reply.failed(refusal(AuthRefusal.Reason.NOT_ENABLED, ""));
                return;
            }
            AuthUser user = state.user(name);
            Reply<String> audited = result -> {
                auditor.login(caller, user == null ? null : name, "authenticate", result);
                reply.answer(result);
            };
            passwords.verify(caller, user, password,
                    audited.after((AuthUser verified) -> issuer.issue(caller, verified.name(), state.revision(), audited)));
        });
    }

    public void status(Caller caller, Reply<AuthStatus> reply) {
        read(caller, Action.Administration.READ_AUTH_STATUS, reply, state -> reply.ok(new AuthStatus(state.isEnabled(), state.revision())));
    }

    /// Answers with the store's revision.
    public void change(Caller caller, AuthCommand command, Reply<Long> reply) {
        if (command instanceof AuthCommand.Login) {
            throw new IllegalArgumentException("a login needs a verified password");
        }
        guard.write(caller, command, null, applied(reply, done -> done.result().revision()));
    }

    /// Hashes a new password, so that the log never contains it.
    public void hash(Caller caller, Bytes password, Reply<SecretHash> reply) {
        passwords.hash(caller, password, reply);
    }

    public void users(Caller caller, Reply<Collection<String>> reply) {
        read(caller, Action.Administration.READ_USERS, reply, state -> reply.ok(state.users().keySet()));
    }

    public void roles(Caller caller, Reply<Collection<String>> reply) {
        read(caller, Action.Administration.READ_USERS, reply, state -> reply.ok(state.roles().keySet()));
    }

    /// Every user may read its own roles.
    public void rolesOf(Caller caller, String name, Reply<List<String>> reply) {
        read(caller, name.equals(caller.user()) ? Action.Administration.READ_OWN_USER : Action.Administration.READ_USERS, reply, state -> {
            AuthUser user = state.user(name);
            if (user == null) {
                reply.failed(refusal(AuthRefusal.Reason.USER_NOT_FOUND, name));
            } else {
                reply.ok(user.roles());
            }
        });
    }

    /// Every user may read the permissions of its own roles.
    public void role(Caller caller, String name, Reply<AuthRole> reply) {
        guard.read(caller, Action.Administration.READ_OWN_USER, false, reply, view -> {
            AuthState state = view.auth();
            String callerName = caller.user();
            AuthUser user = callerName == null ? null : state.user(callerName);
            boolean isOwn = user != null && user.hasRole(name);
            if (isOwn || guard.allows(caller, Action.Administration.READ_USERS, view, reply)) {
                view.close();
                AuthRole role = state.role(name);
                if (role == null) {
                    reply.failed(refusal(AuthRefusal.Reason.ROLE_NOT_FOUND, name));
                } else {
                    reply.ok(role);
                }
            }
        });
    }

    private void read(Caller caller, Action action, Reply<?> reply, Consumer<AuthState> next) {
        guard.read(caller, action, false, reply, (StoreView view) -> {
            AuthState state;
            try (view) {
                state = view.auth();
            }
            next.accept(state);
        });
    }

    private static Failure refusal(AuthRefusal.Reason reason, String name) {
        return AuthFailures.of(new AuthRefusal(reason, name));
    }

    /// A reply that treats a refusal by the store as a failure.
    static <T> Reply<CommandResult> applied(Reply<T> reply, Function<CommandResult, T> value) {
        return reply.after(done -> {
            if (done.result() instanceof WriteResult.WriteRefused refused) {
                reply.failed(KeyWriteReply.failure(refused));
            } else {
                reply.ok(value.apply(done));
            }
        });
    }
}
