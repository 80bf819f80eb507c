package dev.raftd.server.access.gate;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.access.auth.Bcrypt;
import dev.raftd.server.access.auth.LoginPool;
import dev.raftd.server.access.auth.RecentPasswords;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.replica.pending.AuthFailures;
import dev.raftd.server.store.kv.AuthRefusal;
import dev.raftd.server.store.kv.AuthUser;
import dev.raftd.server.store.kv.SecretHash;
import org.jspecify.annotations.Nullable;

/// Hashes and verifies passwords on the login pool, where the replies also arrive. Thread-safe.
final class Passwords {
    static final Failure WRONG = AuthFailures.of(new AuthRefusal(AuthRefusal.Reason.LOGIN_FAILED, ""));

    private static final Failure BUSY = Failure.notApplied(ErrorCode.OVERLOADED, "too many logins are waiting on this member");

    private final LoginPool pool = LoginPool.forThisMachine();
    private final RecentPasswords recent = new RecentPasswords();
    private final int cost;

    Passwords(int cost) {
        this.cost = cost;
    }

    void hash(Caller caller, Bytes password, Reply<SecretHash> reply) {
        if (password.size() > Bcrypt.PASSWORD_BYTES_MAX) {
            reply.failed(
                    Failure.invalid(Failure.Rule.PASSWORD_TOO_LONG, "the password is longer than " + Bcrypt.PASSWORD_BYTES_MAX + " bytes"));
        } else {
            pool.submit("new passwords from " + caller.host(), () -> reply.ok(new SecretHash(Bcrypt.hash(password, cost))),
                    () -> reply.failed(BUSY));
        }
    }

    /// Runs other work that is too slow for an event loop.
    void onPool(String source, Reply<?> reply, Runnable work) {
        pool.submit(source, work, () -> reply.failed(BUSY));
    }

    /// Whether the password was verified a moment ago. Always false while the source has a backlog, because it could otherwise test
    /// guesses faster than bcrypt allows.
    boolean isRecent(Caller caller, AuthUser user, Bytes password) {
        return recent.contains(Bcrypt.significant(password), user.password().bytes()) && !pool.isBusy(source(caller, user));
    }

    /// @param user null if it does not exist
    void verify(Caller caller, @Nullable AuthUser user, Bytes password, Reply<AuthUser> reply) {
        Bytes significant = Bcrypt.significant(password);
        pool.submit(source(caller, user), () -> {
            if (user == null) {
                // takes as long as a wrong password, so that the time does not show which users exist
                Bcrypt.hash(significant, cost);
                reply.failed(WRONG);
            } else if (user.noPassword()) {
                reply.failed(Failure.notApplied(ErrorCode.UNAUTHENTICATED, Failure.Rule.NO_PASSWORD_USER,
                        "the user has no password, and needs a client certificate"));
            } else if (matches(significant, user.password().bytes())) {
                reply.ok(user);
            } else {
                reply.failed(WRONG);
            }
        }, () -> reply.failed(BUSY));
    }

    private boolean matches(Bytes password, Bytes hash) {
        if (recent.contains(password, hash)) {
            return true;
        }
        boolean matches = Bcrypt.matches(password, hash);
        if (matches) {
            recent.add(password, hash, System.nanoTime());
        }
        return matches;
    }

    /// All unknown users of a host share one queue, so that random names do not get more turns.
    private static String source(Caller caller, @Nullable AuthUser user) {
        return user == null ? caller.host() : caller.host() + " " + user.name();
    }

    void expire(long nowNanos) {
        recent.expire(nowNanos);
    }
}
