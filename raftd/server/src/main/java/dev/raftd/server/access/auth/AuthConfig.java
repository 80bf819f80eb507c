package dev.raftd.server.access.auth;

import java.time.Duration;

/// How this member stores passwords and issues tokens.
public record AuthConfig(TokenKind tokens, int bcryptCost) {
    public static final Duration TTL_DEFAULT = Duration.ofMinutes(5);
    public static final AuthConfig DEFAULT = new AuthConfig(new Simple(TTL_DEFAULT), Bcrypt.COST_DEFAULT);

    public sealed interface TokenKind permits Simple, Jwt, NoTokens {}

    /// Random tokens that every member keeps in memory.
    ///
    /// @param ttl how long a member keeps a token after its last use there
    public record Simple(Duration ttl) implements TokenKind {}

    /// Every login fails.
    public record NoTokens() implements TokenKind {}
}
