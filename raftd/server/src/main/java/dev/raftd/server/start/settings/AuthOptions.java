package dev.raftd.server.start.settings;

import static dev.raftd.server.start.settings.OptionValues.check;
import static dev.raftd.server.start.settings.SettingTable.*;

import dev.raftd.server.access.audit.AuditConfig;
import dev.raftd.server.access.auth.AuthConfig;
import dev.raftd.server.access.auth.Bcrypt;
import dev.raftd.server.access.auth.JwtKeys;
import dev.raftd.server.base.exit.UsageException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Reads the settings for tokens, passwords and the audit log.
final class AuthOptions {
    private static final List<String> JWT_OPTIONS = List.of("sign-method", "priv-key", "pub-key", "ttl");

    private AuthOptions() {}

    static AuthConfig auth(Sources sources) throws UsageException {
        int cost = sources.get(BCRYPT_COST);
        if (cost < Bcrypt.COST_MIN || cost > Bcrypt.COST_MAX) {
            sources.warn("--bcrypt-cost: " + cost + " is not between 4 and 31; using " + Bcrypt.COST_DEFAULT);
            cost = Bcrypt.COST_DEFAULT;
        }
        return new AuthConfig(tokens(sources), cost);
    }

    private static AuthConfig.TokenKind tokens(Sources sources) throws UsageException {
        Duration ttl = Duration.ofSeconds(sources.get(AUTH_TOKEN_TTL));
        List<String> parts = List.of(sources.get(AUTH_TOKEN).split(",", -1));
        Map<String, String> options = new HashMap<>();
        for (String part : parts.subList(1, parts.size())) {
            String[] pair = part.split("=", -1);
            if (pair.length != 2) {
                throw new UsageException("--auth-token: '" + part + "' is not of the form NAME=VALUE");
            }
            if (options.put(pair[0], pair[1]) != null) {
                throw new UsageException("--auth-token: " + pair[0] + " occurs twice; give it once");
            }
            if (!JWT_OPTIONS.contains(pair[0])) {
                sources.warn(
                        "--auth-token: the unknown option " + pair[0] + " is ignored; the options are " + String.join(", ", JWT_OPTIONS));
            }
        }
        options.values().removeIf(String::isEmpty);
        return switch (parts.getFirst()) {
            case "simple" -> new AuthConfig.Simple(ttl);
            case "jwt" -> JwtKeys.load(options.getOrDefault("sign-method", ""), options.get("priv-key"), options.get("pub-key"),
                    jwtTtl(options.getOrDefault("ttl", "0")));
            case "" -> new AuthConfig.NoTokens();
            default -> throw new UsageException("--auth-token: '" + parts.getFirst() + "' is not simple or jwt");
        };
    }

    private static Duration jwtTtl(String text) throws UsageException {
        Duration ttl = OptionValues.duration("--auth-token: ttl", text);
        if (ttl.isNegative()) {
            throw new UsageException("--auth-token: ttl is " + text + "; use a positive duration such as 5m");
        }
        return ttl.isZero() ? AuthConfig.TTL_DEFAULT : ttl;
    }

    static AuditConfig audit(Sources sources) throws UsageException {
        Path file = sources.find(AUDIT_LOG);
        if (file == null) {
            check(!sources.get(AUDIT_WRITES), "--audit-writes: there is no audit log; add --audit-log FILE");
            return AuditConfig.NONE;
        }
        long sizeBytes = OptionValues.size("--audit-log-size", sources.get(AUDIT_LOG_SIZE));
        check(sizeBytes >= 1 << 20, "--audit-log-size: must be 1MiB or more");
        return new AuditConfig(file, sizeBytes, sources.get(AUDIT_WRITES));
    }
}
