package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.api.ApiJson;
import dev.raftd.server.access.audit.AuditConfig;
import dev.raftd.server.access.audit.AuditLog;
import dev.raftd.server.access.gate.Gate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What the gate adds to the audit log.
@Timeout(120)
final class AuditTest extends UsersServerTest {
    private final Path file;
    private final AuditLog log;

    AuditTest(@TempDir Path dir) throws Exception {
        file = dir.resolve("audit.log");
        log = AuditLog.open(new AuditConfig(file, 1 << 20, true));
        requests.security = new Gate.Security(requests.security.auth(), log);
    }

    @AfterEach
    void closeLog() {
        log.close();
    }

    /// The lines after those of the setup, without time and address. Waits for a line that marks the end.
    private List<String> lines() throws Exception {
        as(root, "PUT /v1/kv/end", "{'value':''}");
        while (!Files.readString(file).matches("(?s).*\"key\":\"end\"}\n")) {
            Thread.sleep(10);
        }
        List<String> lines = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            ObjectNode event = (ObjectNode) ApiJson.strict().readTree(line);
            assertThat(Instant.parse(event.remove("time").asText())).isAfter(Instant.EPOCH);
            assertThat(event.remove("address").asText()).startsWith("127.0.0.1:");
            lines.add(event.toString().replace("\\\"", "`").replace("\"", ""));
        }
        return lines.subList(lines.indexOf("{event:login,user:guest,action:authenticate,result:ok}") + 1, lines.size() - 1);
    }

    @Test
    void loginsRefusalsAndAdministrationAreLogged() throws Exception {
        v3(null, "auth/authenticate", "{'name':'alice','password':'wrong'}");
        v3(null, "auth/authenticate", "{'name':'alice-secret','password':'alice'}");
        as(basic("guest", "wrong"), "GET /v1/kv/a");
        as(guest, "GET /v1/kv/a");
        as(null, "GET /v1/log");
        v3(root, "auth/role/add", "{'name':'app'}");
        as(root, "POST /v1/transfer", "{'to':2}");
        as(root, "GET /v1/log");

        assertThat(lines()).containsExactly(
                "{event:login,user:alice,action:authenticate,result:unauthenticated}",
                "{event:login,action:authenticate,result:unauthenticated}",
                "{event:login,user:guest,action:basic,result:unauthenticated}",
                "{event:refusal,user:guest,action:read,result:permission_denied,detail:user `guest` lacks READ on key `a`}",
                "{event:refusal,action:log,result:unauthenticated,detail:authentication is enabled, but the request names no user}",
                "{event:admin,user:root,action:change_users,result:role_exists,detail:role add `app`}",
                "{event:admin,user:root,action:transfer_leadership,result:ok,detail:to member 2}",
                "{event:admin,user:root,action:inspect,result:ok}");
    }

    @Test
    void writesAreLoggedWithUserKeyAndRevision() throws Exception {
        as(alice, "POST /v1/txn", "{'if':[{'key':'app/a','exists':true}],'then':[{'put':'app/no','value':'v'}],"
                + "'else':[{'put':'app/a','value':'v'},{'get':'app/a'},{'txn':{'then':[{'put':'app/b','value':'v'}]}}]}");
        as(alice, "PUT /v1/kv/app/%FF", "{'value':'v'}");
        as(alice, "DELETE /v1/kv?prefix=app/");

        assertThat(lines()).containsExactly(
                "{event:write,user:alice,action:put,result:ok,revision:2,key:app/a}",
                "{event:write,user:alice,action:put,result:ok,revision:2,key:app/b}",
                "{event:write,user:alice,action:put,result:ok,revision:3,keyBase64:YXBwL/8=}",
                "{event:write,user:alice,action:delete,result:ok,revision:4,key:app/,end:app0}");
    }

    @Test
    void noLineHoldsASecretAndNoKeyForgesOne() throws Exception {
        String forged = "%0A%7B%22event%22:%22login%22%7D%0D%E2%80%A8";
        as(alice, "PUT /v1/kv/app/" + forged, "{'value':'a-secret'}");
        as(alice, "PUT /v1/kv/" + forged, "{'value':'a-secret'}");
        as(alice, "POST /v1/txn", "{'if':[{'key':'a','value':'a-secret'}],'then':[{'put':'a','value':'a-secret'}]}");
        as(alice + "0", "GET /v1/status");
        admin("user/changepw", "{'name':'alice','password':'new-secret'}");

        assertThat(lines()).hasSize(5);
        assertThat(Files.readString(file)).matches("[ -~\n]*").doesNotContain("secret", "$2a$", root.substring(0, 16),
                alice.substring(0, 16));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).isEqualTo("rw-------");
    }
}
