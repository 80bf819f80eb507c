package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ClientRequestTest {
    private static ClientRequest request(String target) {
        return new ClientRequest(HttpMethod.GET, target, EmptyHttpHeaders.INSTANCE, new byte[0]);
    }

    private static void assertKey(String text, Bytes key) throws BadRequestException {
        ClientRequest request = request("/v1/kv/" + text + "?prefix=" + text + "&limit=7");
        assertThat(request.pathAfter("/v1/kv/")).isEqualTo(key);
        Query query = request.query("prefix", "limit");
        assertThat(query.bytes("prefix")).isEqualTo(key);
        assertThat(query.limit("limit", 1, 10)).isEqualTo(7);
    }

    @Test
    void everyByteCanBeEscapedInAPathAndInAQuery() throws BadRequestException {
        byte[] all = new byte[256];
        for (int i = 0; i < all.length; i++) {
            all[i] = (byte) i;
        }
        assertKey(HexFormat.of().withPrefix("%").formatHex(all), Bytes.of(all));
        assertKey("%2523", Bytes.utf8("%23"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a+b", "a;limit=1", "a#b", "#", "=a=", "a//../b"})
    void punctuationIsPartOfTheKey(String key) throws BadRequestException {
        assertKey(key, Bytes.utf8(key));
    }

    @Test
    void theTargetToForwardHasNoFragment() {
        assertThat(request("/v1/authors?key=a#b").target()).isEqualTo("/v1/authors?key=a%23b");
    }

    @Test
    void aLongQueryKeepsItsLastParameter() throws BadRequestException {
        assertThat(request("/health?" + "x&".repeat(8_000) + "exclude=NOSPACE").parameters()).containsKey("exclude");
    }

    @Test
    void namesAndNumbersAreDecodedAndEmptyParametersAreIgnored() throws BadRequestException {
        assertThat(request("/v1/kv?&%6Cimit=%37&").query("limit").limit("limit", 1, 10)).isEqualTo(7);
    }
}
