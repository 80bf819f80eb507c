package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.access.audit.AuditLog;
import dev.raftd.server.access.auth.AuthConfig;
import dev.raftd.server.access.auth.Bcrypt;
import dev.raftd.server.access.auth.Jwt;
import dev.raftd.server.access.auth.JwtKeys;
import dev.raftd.server.access.gate.Gate;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// JSON Web Tokens, as clients see them.
@Timeout(120)
final class JwtUsersTest extends UsersServerTest {
    private static final String SECRET = "short";
    private static final String HS256 = "{'alg':'HS256','typ':'JWT'}";

    JwtUsersTest(@TempDir Path dir) throws Exception {
        Jwt jwt = JwtKeys.load("HS256", Files.writeString(dir.resolve("key"), SECRET).toString(), null, Duration.ofHours(1));
        requests.security = new Gate.Security(new AuthConfig(jwt, Bcrypt.COST_MIN), AuditLog.NONE);
    }

    private static String part(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static String part(String json) {
        return part(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    /// A token from another issuer.
    private String signed(String header, String claims, String algorithm, String secret) throws GeneralSecurityException {
        String content = part(header) + "." + part(claims.replace("NOW", Long.toString(requests.auth().revision())));
        Mac mac = Mac.getInstance(algorithm);
        mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), algorithm));
        return content + "." + part(mac.doFinal(content.getBytes(StandardCharsets.UTF_8)));
    }

    private String signed(String claims) throws GeneralSecurityException {
        return signed(HS256, claims, "HmacSHA256", SECRET);
    }

    @Test
    void aLoginWritesNothingAndReturnsEtcdsClaims() throws IOException {
        requests.calls.clear();
        String[] parts = login("alice").split("\\.", -1);

        assertThat(requests.calls).containsExactly("read false");
        assertThat(parts[0]).isEqualTo(part(HS256));
        assertThat(new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8))
                .matches("\\{\"exp\":[0-9]{10},\"revision\":" + requests.auth().revision() + ",\"username\":\"alice\"}");
    }

    @Test
    void aTokenOfAnotherIssuerIsAccepted() throws Exception {
        assertThat(range("token", signed("{'username':'alice','revision':NOW}"))).isEqualTo(OK);
        assertThat(range("token", signed("{'username':'alice','revision':1e6,'exp':1e11}"))).isEqualTo(OK);
        assertThat(range("token", signed("{'username':'unknown','revision':NOW}"))).isEqualTo(DENIED);
        assertThat(v3(signed("{'username':'unknown','revision':NOW}"), "lease/grant", "{'TTL':60}")).isEqualTo(DENIED);
    }

    @Test
    void everyWrongTokenIsInvalid() throws Exception {
        String claims = "{'username':'alice','revision':NOW}";
        String[] good = signed(claims).split("\\.", -1);
        List<String> tokens = new ArrayList<>(List.of(part("{'alg':'none'}") + "." + good[1] + ".", good[0] + "." + good[1] + ".",
                good[0] + "." + good[1], good[0] + "." + part("{'username':'root','revision':99}") + "." + good[2], "..",
                "abcdefghijklmnop.1",
                signed(HS256, claims, "HmacSHA256", "other"), signed("{'alg':'HS512'}", claims, "HmacSHA512", SECRET)));
        for (String header : List.of("{}", "[]", "{'alg':1}", "{'alg':'RS256'}", "{'alg':'HS256','crit':['x']}", "[".repeat(2_000))) {
            tokens.add(signed(header, claims, "HmacSHA256", SECRET));
        }
        for (String wrong : List.of("{'username':'alice'}", "{'revision':NOW}", "{'username':1,'revision':NOW}",
                "{'username':'alice','revision':'9'}",
                "{'username':'alice','revision':-1}", "{'username':'alice','revision':NOW,'exp':1}",
                "{'username':'alice','revision':NOW,'exp':'x'}",
                "{'username':'alice','revision':NOW,'nbf':1e11}", "[]", "null", "", "{")) {
            tokens.add(signed(wrong));
        }

        for (String token : tokens) {
            assertThat(range("token", token)).as(token).isEqualTo(INVALID_TOKEN);
            assertThat(as(token, "GET /v1/status").status()).as(token).isEqualTo(401);
        }
    }

    @Test
    void anyChangeMakesATokenTooOldForKeysButNotForAdministration() throws IOException {
        admin("role/add", "{'name':'other'}");

        assertThat(List.of(range("token", alice), range("token", root), v3(root, "kv/put", "{'key':'YQ=='}"))).containsOnly(OLD_REVISION);
        assertThat(as(alice, "GET /v1/kv/app/a").status()).isEqualTo(401);
        assertThat(v3(root, "auth/user/list", "{}")).isEqualTo(OK);
        assertThat(range("token", login("alice"))).isEqualTo(OK);
    }

    @Test
    void aNewPasswordOrADeletionEndsOlderTokensEverywhere() throws IOException {
        admin("user/delete", "{'name':'guest'}");
        admin("user/changepw", "{'name':'root','password':'new'}");

        assertThat(v3(root, "auth/user/list", "{}")).isEqualTo(OLD_REVISION);
        assertThat(v3(guest, "cluster/member/list", "{}")).isEqualTo(INVALID_TOKEN);
        assertThat(List.of(as(root, "GET /v1/log").status(), as(guest, "GET /v1/status").status())).containsOnly(401);
    }

    @Test
    void anOpenStreamOutlastsItsToken() throws Exception {
        String token;
        WatchCall call;
        // on a busy machine, the token can expire before the stream is open
        for (long seconds = 1;; seconds *= 2) {
            token = signed("{'username':'alice','revision':NOW,'exp':" + (Instant.now().getEpochSecond() + seconds) + "}");
            call = new WatchCall("token", token);
            if (!call.create("app/a", "").getCanceled()) {
                break;
            }
            call.close();
        }
        try (WatchCall open = call) {
            while (!range("token", token).equals(INVALID_TOKEN)) {
                Thread.sleep(50);
            }
            admin("role/add", "{'name':'other'}");
            assertThat(open.create("app/b", "").getCanceled()).isFalse();

            admin("user/changepw", "{'name':'alice','password':'new'}");
            assertThat(open.create("app/c", "").getCancelReason()).endsWith("invalid auth token");
        }
    }
}
