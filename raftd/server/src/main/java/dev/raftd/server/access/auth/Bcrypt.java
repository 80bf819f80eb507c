package dev.raftd.server.access.auth;

import dev.raftd.api.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/// Password hashes in the format that etcd stores. Hashing and verifying are slow on purpose, so they belong on the [LoginPool].
public final class Bcrypt {
    public static final int COST_MIN = 4;
    public static final int COST_MAX = 31;
    public static final int COST_DEFAULT = 10;
    /// bcrypt ignores the rest of a longer password.
    public static final int PASSWORD_BYTES_MAX = 72;

    private static final int SALT_BYTES = 16;
    private static final Pattern HASH = Pattern.compile("\\$2[aby]\\$(0[4-9]|[12][0-9]|3[01])\\$[./A-Za-z0-9]{53}");
    private static final SecureRandom RANDOM = new SecureRandom();

    private Bcrypt() {}

    public static Bytes hash(Bytes password, int cost) {
        byte[] salt = new byte[SALT_BYTES];
        RANDOM.nextBytes(salt);
        return Bytes.utf8(OpenBSDBCrypt.generate("2a", significant(password).array(), salt, cost));
    }

    public static boolean isHash(Bytes hash) {
        return HASH.matcher(text(hash)).matches();
    }

    /// No password matches a malformed hash.
    public static boolean matches(Bytes password, Bytes hash) {
        return isHash(hash) && OpenBSDBCrypt.checkPassword(text(hash), significant(password).array());
    }

    /// The part of a password that bcrypt uses.
    public static Bytes significant(Bytes password) {
        return password.size() <= PASSWORD_BYTES_MAX ? password : Bytes.of(Arrays.copyOf(password.array(), PASSWORD_BYTES_MAX));
    }

    private static String text(Bytes hash) {
        return new String(hash.array(), StandardCharsets.ISO_8859_1);
    }
}
