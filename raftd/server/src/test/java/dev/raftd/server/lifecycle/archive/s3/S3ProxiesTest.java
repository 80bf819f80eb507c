package dev.raftd.server.lifecycle.archive.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The choice of a proxy, without any connection.
final class S3ProxiesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # NO_PROXY, host, whether the proxy is used
            ''               | s3.test   | true
            ''               | localhost | false
            ''               | 127.0.0.2 | false
            ''               | ::1       | false
            *                | s3.test   | false
            a, S3.test ,     | s3.test   | false
            s3.test          | b.s3.test | false
            s3.test          | bs3.test  | true
            .s3.test         | s3.test   | true
            .s3.test         | b.s3.test | false
            *.s3.test        | b.s3.test | false
            s3.test:443      | s3.test   | false
            s3.test:4430     | s3.test   | true
            192.0.2.1:443    | 192.0.2.1 | false
            2.1              | 192.0.2.1 | true
            192.0.2.0/29     | 192.0.2.7 | false
            192.0.2.0/29     | 192.0.2.8 | true
            192.0.2.0/33,/,: | 192.0.2.0 | true
            0.0.0.0/0        | s3.test   | true
            ::/0             | 192.0.2.1 | true
            2001:db8::/32    | 2001:db8::1   | false
            2001:db8:0::443  | 2001:db8::443 | false
            [2001:db8::1]:443 | 2001:db8::1  | false
            """)
    void noProxyListsTheExceptions(String exceptions, String host, boolean isProxied) {
        assertThat(new S3Proxies(Map.of("HTTPS_PROXY", "proxy:1", "no_proxy", exceptions)).select(true, host, 443))
                .isEqualTo(isProxied ? "http://proxy:1" : "");
    }

    @Test
    void eachSchemeHasItsVariableAndUpperCaseComesFirst() {
        S3Proxies proxies = new S3Proxies(Map.of("HTTPS_PROXY", "a", "https_proxy", "b", "HTTP_PROXY", "", "http_proxy", "c"));
        assertThat(proxies.select(true, "s3.test", 443)).isEqualTo("http://a");
        assertThat(proxies.select(false, "s3.test", 80)).isEqualTo("http://c");
        assertThat(new S3Proxies(Map.of("HTTPS_PROXY", "a")).select(false, "s3.test", 80)).isEmpty();
    }
}
