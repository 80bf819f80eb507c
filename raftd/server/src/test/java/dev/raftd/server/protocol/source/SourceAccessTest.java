package dev.raftd.server.protocol.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SourceAccessTest {
    private final SourceErrors errors = new SourceErrors("http://etcd:2379", false, false);
    @TempDir
    Path dir;

    private String password(byte[] content) throws IOException {
        return new SourceAccess.SourceLogin("root", Files.write(dir.resolve("password"), content)).password();
    }

    @Test
    void aPasswordFileMayHaveAnyLineEndAndAByteOrderMark() throws IOException {
        for (String text : List.of(" pä ss ", " pä ss \n", " pä ss \r\n", " pä ss \n\n", "\uFEFF pä ss \r\n")) {
            assertThat(password(text.getBytes(StandardCharsets.UTF_8))).isEqualTo(" pä ss ");
        }
        assertThat(password("\uFEFFpä\r\n".getBytes(StandardCharsets.UTF_16LE))).isEqualTo("pä");
    }

    @Test
    void aPasswordFileMayBeALinkAsInAMountedSecret() throws IOException {
        Path link = Files.createSymbolicLink(dir.resolve("link"), Files.writeString(dir.resolve("data"), "secret"));
        assertThat(new SourceAccess.SourceLogin("root", link).password()).isEqualTo("secret");
    }

    @Test
    void anUnusablePasswordFileIsNamedButNotShown() {
        for (byte[] content : List.of(new byte[0], "secret\nsecret".getBytes(StandardCharsets.UTF_8),
                "secret ä".getBytes(StandardCharsets.ISO_8859_1))) {
            assertThatThrownBy(() -> password(content)).hasMessageStartingWith("--follow-password-file: " + dir)
                    .hasMessageNotContaining("secret");
        }
        assertThatThrownBy(new SourceAccess.SourceLogin("root", dir.resolve("none"))::password).hasMessageContaining("does not exist");
        assertThatThrownBy(new SourceAccess.SourceLogin("root", dir)::password).hasMessageContaining("cannot be read");
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.4.34", "3.5.16", "3.5.100", "3.6.0", "3.7.0-rc.1"})
    void theseVersionsAreSupported(String version) {
        assertThatCode(() -> errors.requireSupported(version)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.3.27", "3.4.33", "3.5.15", "3.5.2", "3.8.0", "3.50.0", "4.0.0", "", "3.5\n"})
    void otherVersionsAreRefusedInOneLine(String version) {
        assertThatThrownBy(() -> errors.requireSupported(version)).hasMessageContaining("upgrade the source").hasMessageNotContaining("\n");
    }
}
