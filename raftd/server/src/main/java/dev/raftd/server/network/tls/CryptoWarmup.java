package dev.raftd.server.network.tls;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.slf4j.LoggerFactory;

/// Makes the JVM use the processor's instructions for AES-GCM and RSA from the first connection on.
///
/// Only optimized code uses them, and a method is optimized after thousands of calls, whatever their size. A returning member would
/// otherwise decrypt its whole backlog in software. Tiny calls reach that count while the member reads its files.
public final class CryptoWarmup {
    private static final int CALLS = 30_000;
    private static final int BLOCK_BYTES = 16;
    private static final int NONCE_BYTES = 12;

    private CryptoWarmup() {}

    public static void start() {
        Thread.ofPlatform().daemon().name("crypto-warmup").start(CryptoWarmup::run);
    }

    private static void run() {
        try {
            byte[] zeros = new byte[BLOCK_BYTES];
            byte[] discarded = new byte[2 * BLOCK_BYTES];
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(zeros, "AES"),
                    new GCMParameterSpec(BLOCK_BYTES * Byte.SIZE, new byte[NONCE_BYTES]));
            for (int i = 0; i < CALLS; i++) {
                cipher.update(zeros, 0, BLOCK_BYTES, discarded);
            }
            // one Montgomery squaring for each bit of the exponent
            var _ = BigInteger.TEN.modPow(BigInteger.ONE.shiftLeft(CALLS).subtract(BigInteger.ONE), BigInteger.valueOf(Long.MAX_VALUE));
        } catch (GeneralSecurityException e) {
            LoggerFactory.getLogger(CryptoWarmup.class).debug("cannot warm up AES-GCM: {}", e.toString());
        }
    }
}
