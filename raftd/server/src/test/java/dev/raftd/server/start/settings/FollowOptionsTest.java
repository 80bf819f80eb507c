package dev.raftd.server.start.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.base.exit.UsageException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FollowOptionsTest {
    private static MemberConfig config(Map<String, String> environment, String... args) throws UsageException {
        Sources sources = new Sources(Dialect.ETCD, environment);
        sources.readFlags(new ArrayDeque<>(List.of(args)));
        sources.readVariablesAndFile();
        return MemberConfig.of(sources);
    }

    @Test
    void theUrlsMayComeFromAVariableAndAreNormalized() throws UsageException {
        assertThat(config(Map.of()).follow().urls()).isEmpty();
        MemberConfig config = config(Map.of("ETCD_FOLLOW", "HTTPS://a:2379/,https://a:2379,http://[::1]:1"));
        assertThat(config.follow().urls()).containsExactly("https://a:2379", "http://[::1]:1");
        assertThat(config.cluster().join()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"--follow=a:2379 | does not start with http://", "--follow=unix://etcd:1 | is a Unix socket",
            "--follow=http://root:secret@a:1 | must not contain a login",
            "--follow=http://a:1 --force-new-cluster | mutually exclusive", "--follow=http://a:1 --follow-user=root | set both or neither",
            "--follow=https://a:1 --follow-cert-file=c.pem | add --follow-key-file"})
    void aWrongSettingIsExplained(String args, String message) {
        assertThatThrownBy(() -> config(Map.of(), args.split(" "))).isInstanceOf(UsageException.class).hasMessageContaining(message)
                .hasMessageNotContaining("secret");
    }
}
