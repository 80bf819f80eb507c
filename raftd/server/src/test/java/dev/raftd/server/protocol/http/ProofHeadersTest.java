package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.MembershipProof;
import dev.raftd.server.base.reply.Failure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class ProofHeadersTest extends UsersServerTest {
    private record Proof(String challenge, String channel, String value) {
        boolean matches(@Nullable String key) {
            return MembershipProof.proof(Objects.requireNonNull(key), challenge, channel).equals(value);
        }
    }

    private static @Nullable String header(RawClient.Response response, String name) {
        return response.headers().get(name.toLowerCase(Locale.ROOT));
    }

    private @Nullable String key(@Nullable String authorization, String target) throws IOException {
        return header(RawClient.ask(port, withHeader(request(authorization, "GET " + target, ""), MembershipProof.KEY_HEADER, "?")),
                MembershipProof.KEY_HEADER);
    }

    private Proof prove(String challenge) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        try (RawClient client = new RawClient(socket)) {
            client.send(withHeader(request(null, "GET /version", ""), MembershipProof.CHALLENGE_HEADER, challenge));
            String channel = MembershipProof.channel(socket.getLocalSocketAddress(), socket.getRemoteSocketAddress());
            return new Proof(challenge, Objects.requireNonNull(channel),
                    Objects.requireNonNull(header(client.response(), MembershipProof.PROOF_HEADER)));
        }
    }

    @Test
    void aProofNeedsNoQuorumAndFitsOneUserAndConnection() throws IOException {
        requests.leader = 0;
        requests.readFailure = Failure.notApplied(ErrorCode.NO_LEADER, "no leader");
        String key = key(basic("alice", "alice-secret"), "/v1/members");
        Proof proof = prove(MembershipProof.challenge("1", "alice"));

        assertThat(proof.matches(key)).isTrue();
        assertThat(proof.matches(key(guest, "/v1/members"))).isFalse();
        assertThat(prove(proof.challenge).value).isNotEqualTo(proof.value);
    }

    @Test
    void theSamePasswordWithAnotherSaltProvesNothing() throws IOException {
        String key = key(alice, "/v1/members");
        admin("user/changepw", "{'name':'alice','password':'alice-secret'}");

        assertThat(prove(MembershipProof.challenge("1", "alice")).matches(key)).isFalse();
    }

    @Test
    void onlyAUserGetsAKey() throws IOException {
        for (String target : List.of("/v1/members", "/version")) {
            assertThat(key(null, target)).isNull();
            assertThat(key(basic("alice", "wrong"), target)).isNull();
        }
    }

    @Test
    void aProofDoesNotShowWhetherItsUserExists() throws IOException {
        int length = prove(MembershipProof.challenge("1", "alice")).value.length();

        assertThat(prove(MembershipProof.challenge("1", "unknown")).value).hasSize(length);
        assertThat(prove("malformed !").value).hasSize(length);
    }
}
