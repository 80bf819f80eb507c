package dev.raftd.server.access.gate;

import dev.raftd.api.ErrorCode;
import dev.raftd.server.access.auth.AuthConfig;
import dev.raftd.server.access.auth.Jwt;
import dev.raftd.server.access.auth.SimpleTokens;
import dev.raftd.server.access.auth.VerifiedJwts;
import dev.raftd.server.access.gate.Credential.Proof;
import dev.raftd.server.access.gate.Credential.VerifiedUser;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.StoreView;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Issues and verifies the kind of tokens that the member is configured for. Thread-safe.
sealed interface Tokens {
    static Tokens of(AuthConfig.TokenKind kind, Guard guard) {
        return switch (kind) {
            case AuthConfig.Simple simple -> new InLog(new SimpleTokens(simple.ttl()), guard);
            case Jwt jwt -> new Signed(jwt, new VerifiedJwts(jwt), new InLog(new SimpleTokens(jwt.ttl()), guard), guard);
            case AuthConfig.NoTokens _ -> new Disabled();
        };
    }

    /// Called on the login pool.
    ///
    /// @param authRevision the revision of the state against which the password was verified
    void issue(Caller caller, String user, long authRevision, Reply<String> reply);

    /// Like [#issue], for a token that a logout can revoke. That is never a JWT: a member that restarts would forget the logout, and accept
    /// the token again.
    void issueRevocable(Caller caller, String user, long authRevision, Reply<String> reply);

    /// The token's user; null if the token is not valid.
    @Nullable
    VerifiedUser verify(String token, AuthState state);

    /// Whether the token claims to come from a state that this member has not reached yet.
    ///
    /// @param verified the result of [#verify]
    boolean isAhead(String token, @Nullable VerifiedUser verified, AuthState state);

    /// Whether [#verify] needs no check of a signature, and so may run on an event loop.
    default boolean isQuick(String token) {
        return true;
    }

    default void loggedIn(long index, AuthCommand.Login login) {}

    default void revokeAll() {}

    default void expire(long nowNanos) {}

    record InLog(SimpleTokens known, Guard guard) implements Tokens {
        @Override
        public void issue(Caller caller, String user, long authRevision, Reply<String> reply) {
            String secret = SimpleTokens.newSecret();
            announce(caller, secret, new AuthCommand.Login(user, authRevision, SimpleTokens.hash(secret)), reply);
        }

        @Override
        public void issueRevocable(Caller caller, String user, long authRevision, Reply<String> reply) {
            String secret = SimpleTokens.newSecret();
            announce(caller, secret, new AuthCommand.Login(user, authRevision, SimpleTokens.revocableHash(secret)), reply);
        }

        private void announce(Caller caller, String secret, AuthCommand.Login login, Reply<String> reply) {
            guard.write(caller.with(Credential.ABSENT), login, null,
                    AuthGate.applied(reply, (CommandResult done) -> SimpleTokens.token(secret, done.index())));
        }

        @Override
        public @Nullable VerifiedUser verify(String token, AuthState state) {
            SimpleTokens.KnownToken used = known.use(token, System.nanoTime());
            if (used == null) {
                return null;
            }
            AuthCommand.Login login = used.login();
            return new VerifiedUser(login.user(), Proof.LOGIN, login.authRevision(), SimpleTokens.isRevocable(login) ? used : null);
        }

        @Override
        public boolean isAhead(String token, @Nullable VerifiedUser verified, AuthState state) {
            if (verified != null) {
                return verified.authRevision() > state.revision();
            }
            try (StoreView view = guard.store()) {
                // the token's entry may have been applied since it was looked up
                return SimpleTokens.index(token) > view.appliedIndex() || verify(token, state) != null;
            }
        }

        @Override
        public void loggedIn(long index, AuthCommand.Login login) {
            if (login.revokedIndex() == 0) {
                known.add(index, login, System.nanoTime());
            } else {
                known.revoke(login.revokedIndex());
            }
        }

        @Override
        public void revokeAll() {
            known.revokeAll();
        }

        @Override
        public void expire(long nowNanos) {
            known.expire(nowNanos);
        }
    }

    record Signed(Jwt jwt, VerifiedJwts verified, InLog revocable, Guard guard) implements Tokens {
        @Override
        public void issue(Caller caller, String user, long authRevision, Reply<String> reply) {
            // users or roles may have changed while bcrypt ran, and the token would then be old from the start
            AuthState state = guard.auth();
            if (!jwt.canSign()) {
                reply.failed(Failure.notApplied(ErrorCode.UNAUTHENTICATED, Failure.Rule.CANNOT_SIGN,
                        "this member only verifies tokens, because its --auth-token has no priv-key"));
            } else if (state.isLoginValid(user, authRevision)) {
                reply.ok(jwt.sign(user, state.revision(), epochSeconds()));
            } else {
                reply.failed(Passwords.WRONG);
            }
        }

        @Override
        public void issueRevocable(Caller caller, String user, long authRevision, Reply<String> reply) {
            revocable.issueRevocable(caller, user, authRevision, reply);
        }

        private static boolean isSimple(String token) {
            return SimpleTokens.index(token) != 0;
        }

        @Override
        public @Nullable VerifiedUser verify(String token, AuthState state) {
            if (isSimple(token)) {
                return revocable.verify(token, state);
            }
            Jwt.Claims claims = verified.claims(token, epochSeconds());
            if (claims == null) {
                return null;
            }
            boolean isCurrent = claims.authRevision() >= state.revision() && state.user(claims.user()) != null;
            return new VerifiedUser(claims.user(), isCurrent ? Proof.LOGIN : Proof.OLD_JWT, claims.authRevision());
        }

        @Override
        public boolean isAhead(String token, @Nullable VerifiedUser user, AuthState state) {
            return isSimple(token) ? revocable.isAhead(token, user, state) : user != null && user.authRevision() > state.revision();
        }

        @Override
        public boolean isQuick(String token) {
            return isSimple(token) || verified.isKnown(token);
        }

        @Override
        public void loggedIn(long index, AuthCommand.Login login) {
            if (SimpleTokens.isRevocable(login) || login.revokedIndex() != 0) {
                revocable.loggedIn(index, login);
            }
        }

        @Override
        public void revokeAll() {
            revocable.revokeAll();
        }

        @Override
        public void expire(long nowNanos) {
            revocable.expire(nowNanos);
        }

        private static long epochSeconds() {
            return TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis());
        }
    }

    record Disabled() implements Tokens {
        @Override
        public void issue(Caller caller, String user, long authRevision, Reply<String> reply) {
            reply.failed(Failure.notApplied(ErrorCode.UNAUTHENTICATED, Failure.Rule.LOGIN_FAILED,
                    "this member issues no tokens, because its --auth-token is empty"));
        }

        @Override
        public void issueRevocable(Caller caller, String user, long authRevision, Reply<String> reply) {
            issue(caller, user, authRevision, reply);
        }

        @Override
        public @Nullable VerifiedUser verify(String token, AuthState state) {
            return null;
        }

        @Override
        public boolean isAhead(String token, @Nullable VerifiedUser verified, AuthState state) {
            return false;
        }
    }
}
