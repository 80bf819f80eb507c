package dev.raftd.server.access.gate;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.access.gate.Credential.VerifiedUser;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.AuthUser;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Finds out who is calling, and whether that caller may use a route or method. Thread-safe.
///
///     Caller admitted = admission.tryAdmit(caller, access);        // almost every request
///     if (admitted == null) {
///         admission.admit(caller, access, name, reply);            // waits for bcrypt or for the log, or refuses
///     }
public final class Admission {
    private static final Failure MALFORMED_BASIC = Failure.notApplied(ErrorCode.UNAUTHENTICATED,
            "the header Authorization is not 'Basic' followed by USER:PASSWORD in base64");

    private record BasicLogin(String user, Bytes password) {
        static @Nullable BasicLogin parse(Credential.Basic basic) {
            byte[] pair;
            try {
                pair = Bytes.base64(basic.encoded().strip()).array();
            } catch (IllegalArgumentException e) {
                return null;
            }
            int colon = 0;
            while (colon < pair.length && pair[colon] != ':') {
                colon++;
            }
            String user = colon == pair.length ? null : Bytes.of(Arrays.copyOf(pair, colon)).asUtf8();
            return user == null ? null : new BasicLogin(user, Bytes.of(Arrays.copyOfRange(pair, colon + 1, pair.length)));
        }

        @Override
        public String toString() {
            return "a password";
        }
    }

    private final Guard guard;
    private final Tokens tokens;
    private final Passwords passwords;
    private final Auditor auditor;

    Admission(Guard guard, Tokens tokens, Passwords passwords, Auditor auditor) {
        this.guard = guard;
        this.tokens = tokens;
        this.passwords = passwords;
        this.auditor = auditor;
    }

    public boolean isAuthEnabled() {
        return guard.auth().isEnabled();
    }

    /// The caller with its verified user, if it can be admitted without waiting. Otherwise null, and [#admit] decides.
    public @Nullable Caller tryAdmit(Caller caller, Access access) {
        Credential credential = caller.credential();
        boolean needsProof = credential instanceof Credential.Token || credential instanceof Credential.Basic;
        AuthState state = access == Access.NONE ? AuthState.EMPTY : guard.auth();
        if (!state.isEnabled()) {
            boolean isAhead = access != Access.NONE && credential instanceof Credential.Token(String token) && tokens.isQuick(token)
                    && tokens.isAhead(token, tokens.verify(token, state), state);
            if (isAhead || mayLackUsers(access)) {
                return null;
            }
            return needsProof ? caller.with(Credential.INVALID) : caller;
        }
        Credential verified = needsProof ? verifyAtOnce(caller, state) : credential;
        if (verified == null) {
            return null;
        }
        Caller identified = caller.with(verified);
        return check(identified, new Action.Enter("", access), state) == null ? identified : null;
    }

    /// Whether a call that shows keys must wait or fail, because this member lacks the users that its cluster or its source may have.
    public boolean mayLackUsers(Access access) {
        return (access == Access.KEYS || access == Access.ROOT) && (guard.isJoining() || guard.lockout() != null) && !isAuthEnabled();
    }

    /// Null if the decision must wait.
    private @Nullable Credential verifyAtOnce(Caller caller, AuthState state) {
        if (caller.credential() instanceof Credential.Token(String token)) {
            if (!tokens.isQuick(token)) {
                return null;
            }
            VerifiedUser user = tokens.verify(token, state);
            return tokens.isAhead(token, user, state) ? null : Objects.requireNonNullElse(user, Credential.INVALID);
        }
        BasicLogin login = caller.credential() instanceof Credential.Basic basic ? BasicLogin.parse(basic) : null;
        AuthUser user = login == null ? null : state.user(login.user);
        return login != null && user != null && passwords.isRecent(caller, user, login.password) ? loggedIn(user.name(), state) : null;
    }

    private static VerifiedUser loggedIn(String user, AuthState state) {
        return new VerifiedUser(user, Credential.Proof.LOGIN, state.revision());
    }

    /// Answers with the caller and its verified user, or with the refusal.
    ///
    /// @param name the route or method, for the audit log
    public void admit(Caller caller, Access access, String name, Reply<Caller> unmetered) {
        Reply<Caller> reply = guard.meter().other(caller).untilFailure(unmetered);
        Action.Enter action = new Action.Enter(name, access);
        Failure lockout = guard.lockout();
        if (lockout != null) {
            reply.failed(lockout);
        } else if (mayLackUsers(Access.KEYS)) {
            guard.onlyAfterCatchingUp(reply, () -> identify(caller, action, reply));
        } else {
            identify(caller, action, reply);
        }
    }

    private void identify(Caller caller, Action.Enter action, Reply<Caller> reply) {
        AuthState state = guard.auth();
        if (caller.credential() instanceof Credential.Basic basic && state.isEnabled()) {
            verifyPassword(caller, basic, state, reply.after((Caller identified) -> decide(identified, action, reply)));
        } else if (caller.credential() instanceof Credential.Token(String token)) {
            if (tokens.isQuick(token)) {
                verifyToken(caller, token, action, reply);
            } else {
                passwords.onPool("tokens from " + caller.host(), reply, () -> verifyToken(caller, token, action, reply));
            }
        } else {
            decide(caller, action, reply);
        }
    }

    private void verifyToken(Caller caller, String token, Action.Enter action, Reply<Caller> reply) {
        AuthState state = guard.auth();
        VerifiedUser user = tokens.verify(token, state);
        if (tokens.isAhead(token, user, state)) {
            Runnable decision = () -> decide(withToken(caller, token), action, reply);
            if (action.access() == Access.KEYS) {
                // an invalid token would end a watch for good
                guard.onlyAfterCatchingUp(reply, decision);
            } else {
                guard.afterCatchingUp(decision);
            }
        } else {
            decide(caller.with(Objects.requireNonNullElse(user, Credential.INVALID)), action, reply);
        }
    }

    private Caller withToken(Caller caller, String token) {
        AuthState state = guard.auth();
        VerifiedUser user = tokens.verify(token, state);
        if (user == null) {
            return caller.with(Credential.INVALID);
        }
        // another issuer can claim any revision, which must not outlast a later change of the password
        return caller.with(new VerifiedUser(user.name(), user.proof(), Math.min(user.authRevision(), state.revision()), user.revocable()));
    }

    /// Uses only this member's copy of the users, so that it works without a quorum.
    private void verifyPassword(Caller caller, Credential.Basic basic, AuthState state, Reply<Caller> reply) {
        BasicLogin login = BasicLogin.parse(basic);
        AuthUser user = login == null ? null : state.user(login.user);
        Reply<Caller> audited = result -> {
            auditor.login(caller, user == null ? null : user.name(), "basic", result);
            reply.answer(result);
        };
        if (login == null) {
            audited.failed(MALFORMED_BASIC);
        } else {
            passwords.verify(caller, user, login.password,
                    audited.after((AuthUser verified) -> audited.ok(caller.with(loggedIn(verified.name(), state)))));
        }
    }

    private void decide(Caller caller, Action.Enter action, Reply<Caller> reply) {
        Runnable decision = () -> {
            if (!guard.refuses(caller, action, check(caller, action, guard.auth()), reply)) {
                reply.ok(caller);
            }
        };
        // this member may not know a new user or role yet; a caller who is admitted never waits for the quorum
        Failure refusal = check(caller, action, guard.auth());
        if (refusal != null && action.access() == Access.ROOT) {
            guard.afterCatchingUp(decision);
        } else if (refusal != null && refusal.code() == ErrorCode.PERMISSION_DENIED) {
            guard.onlyAfterCatchingUp(reply, decision);
        } else {
            decision.run();
        }
    }

    /// Whether an admitted caller has this access now.
    public boolean hasAccess(Caller caller, Access access) {
        return check(caller, new Action.Enter("", access), guard.forReports(guard.auth())) == null;
    }

    /// A call on keys is refused by its action, because the protocol decides how: a watch stream, for example, stays open.
    private static @Nullable Failure check(Caller caller, Action.Enter action, AuthState state) {
        return action.access() == Access.KEYS || action.access() == Access.NONE ? null : Policy.check(caller, action, state);
    }
}
