/// Proofs of identity: passwords, simple tokens and JSON Web Tokens. The gate decides what a user may do.
///
///     pool.submit(source, () -> Bcrypt.matches(password, hash), rejected);
///     String token = jwt.sign("alice", authRevision, now);
///     Jwt.Claims claims = jwt.verify(token);        // null if the token is not valid
///
/// 1. No password, hash or token appears in a message or in the result of a `toString`.
/// 2. Every queue and cache has a limit.
///
/// Threads: everything is thread-safe. Only the threads of the [dev.raftd.server.access.auth.LoginPool] run bcrypt.
@NullMarked
package dev.raftd.server.access.auth;

import org.jspecify.annotations.NullMarked;
