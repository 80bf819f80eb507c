package dev.raftd.server.protocol.http;

import dev.raftd.server.access.audit.AuditLog;
import dev.raftd.server.access.auth.AuthConfig;
import dev.raftd.server.access.auth.Bcrypt;
import dev.raftd.server.access.auth.Jwt;
import dev.raftd.server.access.auth.JwtKeys;
import dev.raftd.server.access.gate.Gate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;

/// The page's login and logout on a member that issues JSON Web Tokens to other clients.
final class JwtLogoutTest extends LogoutTest {
    JwtLogoutTest(@TempDir Path dir) throws Exception {
        Jwt jwt = JwtKeys.load("HS256", Files.writeString(dir.resolve("key"), "secret").toString(), null, Duration.ofHours(1));
        requests.security = new Gate.Security(new AuthConfig(jwt, Bcrypt.COST_MIN), AuditLog.NONE);
    }
}
