package dev.raftd.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KeyPrefixesTest {
    @ParameterizedTest
    @CsvSource({"/registry/pods/default/web-1, /registry/pods/default/", "/registry/minions/node-1, /registry/minions/",
            "/registry/example.com/widgets/default/w-1, /registry/example.com/widgets/default/", "/jobs/queue/2026/12/item-7, /jobs/queue/",
            "/jobs/, /jobs/", "session:4711, session:", "counter-17, counter-", "leader, leader", "/7, /", "4711, ''"})
    void keyIsCountedUnderItsFirstParts(String key, String prefix) {
        assertThat(KeyPrefixes.of(Bytes.utf8(key))).isEqualTo(Bytes.utf8(prefix));
    }

    @ParameterizedTest
    @CsvSource({"job:17:, job:18:, job:", "sess_a, sess_b, sess_", "/a/b/, /a/b/, /a/b/", "/a/, /a/b/, /a/", "a/, b/, ''"})
    void prefixesShareWholeParts(String one, String other, String shared) {
        assertThat(KeyPrefixes.shared(Bytes.utf8(one), Bytes.utf8(other))).isEqualTo(Bytes.utf8(shared));
    }

    @Test
    void prefixOfALongKeyIsShort() {
        assertThat(KeyPrefixes.of(Bytes.utf8("k".repeat(100_000) + "/x")).size()).isEqualTo(KeyPrefixes.SIZE_MAX);
    }

    @ParameterizedTest
    @CsvSource({"/registry/pods/, pods", "/registry/pods/web/, pods in namespace web", "/registry/pods/web/p-1, pods p-1 in namespace web",
            "/registry/minions/n-1, nodes n-1", "/registry/services/specs/web/db, services db in namespace web",
            "/registry/services/endpoints/web/, endpoints in namespace web",
            "/registry/example.com/widgets/web/, widgets.example.com in namespace web"})
    void keyOfKubernetesIsDescribedInItsTerms(String key, String description) {
        assertThat(KubernetesKey.of(Bytes.utf8(key)).describe()).isEqualTo(description);
    }

    @ParameterizedTest
    @CsvSource({"/registry/", "/registry/health", "/registry/example.com/", "/other/pods/web/"})
    void otherKeyNamesNoResource(String key) {
        assertThat(KubernetesKey.of(Bytes.utf8(key))).isNull();
    }
}
