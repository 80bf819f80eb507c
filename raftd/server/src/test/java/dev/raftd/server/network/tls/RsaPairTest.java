package dev.raftd.server.network.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.tls.Credentials;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.RSAPrivateCrtKeySpec;
import org.junit.jupiter.api.Test;

class RsaPairTest {
    private static KeyPair generate() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        return generator.generateKeyPair();
    }

    @Test
    void aKeyMatchesOnlyItsOwnPublicKeyAndOnlyIfItCanSign() throws GeneralSecurityException {
        KeyPair pair = generate();
        RSAPrivateCrtKey key = (RSAPrivateCrtKey) pair.getPrivate();
        assertThat(Credentials.matches(key, pair.getPublic())).isTrue();
        assertThat(Credentials.matches(key, generate().getPublic())).isFalse();
        for (int damaged = 0; damaged < 6; damaged++) {
            BigInteger[] parts = {key.getPublicExponent(), key.getPrimeP(), key.getPrimeQ(), key.getPrimeExponentP(),
                    key.getPrimeExponentQ(), key.getCrtCoefficient()};
            parts[damaged] = parts[damaged].flipBit(5);
            var spec = new RSAPrivateCrtKeySpec(key.getModulus(), parts[0], key.getPrivateExponent(), parts[1], parts[2], parts[3],
                    parts[4],
                    parts[5]);
            assertThat(Credentials.matches(KeyFactory.getInstance("RSA").generatePrivate(spec), pair.getPublic())).as("part %d", damaged)
                    .isFalse();
        }
    }
}
