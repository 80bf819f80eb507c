package dev.raftd.server.access.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.store.kv.AuthCommand;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SimpleTokensTest {
    private static final long SECOND = 1_000_000_000;

    private final SimpleTokens tokens = new SimpleTokens(Duration.ofMinutes(5));
    private final String secret = SimpleTokens.newSecret();
    private final AuthCommand.Login login = new AuthCommand.Login("alice", 3, SimpleTokens.hash(secret));

    @Test
    void aTokenExpiresAfterItsLastUse() {
        tokens.add(7, login, 0);

        assertThat(tokens.use(secret + ".7", 300 * SECOND)).extracting(SimpleTokens.KnownToken::login).isEqualTo(login);
        assertThat(tokens.use(secret + ".7", 600 * SECOND)).extracting(SimpleTokens.KnownToken::login).isEqualTo(login);
        assertThat(tokens.use(secret + ".7", 901 * SECOND)).isNull();
    }

    @Test
    void theLeastRecentlyUsedTokensMakeRoom() {
        for (int index = 1; index <= SimpleTokens.TOKENS_MAX + 1; index++) {
            tokens.add(index, login, index);
        }
        tokens.use(secret + ".1", SECOND);
        tokens.expire(SECOND);

        assertThat(tokens.use(secret + ".2", SECOND)).isNull();
        assertThat(tokens.use(secret + ".1", SECOND)).extracting(SimpleTokens.KnownToken::login).isEqualTo(login);
        assertThat(tokens.use(secret + "." + SimpleTokens.TOKENS_MAX, SECOND)).extracting(SimpleTokens.KnownToken::login).isEqualTo(login);
    }

    @Test
    void aLogoutReachesATokenThatHasExpiredWhileAStreamUsesIt() {
        tokens.add(7, new AuthCommand.Login("alice", 3, SimpleTokens.revocableHash(secret)), 0);
        SimpleTokens.KnownToken held = tokens.use(secret + ".7", 0);
        tokens.expire(1_000 * SECOND);
        assertThat(held).extracting(SimpleTokens.KnownToken::isRevoked).isEqualTo(false);

        tokens.revoke(7);
        assertThat(held).extracting(SimpleTokens.KnownToken::isRevoked).isEqualTo(true);
    }
}
