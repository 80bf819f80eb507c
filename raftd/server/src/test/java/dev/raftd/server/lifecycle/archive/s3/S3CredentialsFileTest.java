package dev.raftd.server.lifecycle.archive.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// In the texts, `|` ends a line, and `ID` and `SECRET` stand for the names of the two keys.
final class S3CredentialsFileTest {
    private static S3Credentials parse(String text) throws IOException {
        return S3Credentials.parse(
                text.replace("|", "\r\n").replace("ID", "aws_access_key_id").replace("SECRET", "aws_secret_access_key"), "keys");
    }

    @ParameterizedTest
    @ValueSource(strings = {"[other] # comment", "[other]; a = b", "[other]#[default]", "  [other]", "[profile default]", "[Default]",
            "\u00a0[other]", "\ufeff[other]"})
    void otherKeysDoNotReplaceTheDefaultOnes(String header) throws IOException {
        assertThat(parse("[default]|ID = a|SECRET = b|" + header + "| ID = x| SECRET = y| aws_session_token = z"))
                .isEqualTo(new S3Credentials("a", "b", null));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ID=a|SECRET=b", "[other]|ID=x|[ default ] # not [other]|ID=a|SECRET=b", "ID: a|SECRET : b",
            "ID = a # old: x|SECRET = b\t; new", "#ID=x|;ID=y||ID=a|SECRET=b", "[default]|\tregion=r|\tID=a|\tSECRET=b", "ID=a|  SECRET=b",
            "ID=\"a\"|SECRET='b'", "Aws_Access_Key_Id=a|SECRET=b|aws_session_token= # none", "ID=a|[other]|[default]|ID=a|SECRET=b"})
    void spellingDoesNotChangeTheKeys(String text) throws IOException {
        assertThat(parse(text)).isEqualTo(new S3Credentials("a", "b", null));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[x]|credential_process = foo|  --bar baz", "[x]|some-key: v", "[x] work", "[x|ID=y"})
    void otherProfilesAreNotParsed(String other) throws IOException {
        assertThat(parse("[default]|ID=a|SECRET=b|" + other)).isEqualTo(new S3Credentials("a", "b", null));
    }

    @Test
    void valuesKeepTheirPunctuation() throws IOException {
        assertThat(parse("ID=a:b|SECRET = #c;d#/+|aws_security_token: e==")).isEqualTo(new S3Credentials("a:b", "#c;d#/+", "e=="));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[default]|ID=x|SECRET=y|[default]|ID=a|SECRET=b", "ID=x|ID=a|SECRET=b",
            "region=r|  ID=a|  SECRET=b", "ID=a|SECRET=b|  region=r", "ID=a|SECRET=b|s3 =|  addressing_style = path"})
    void looseSpellingsGiveTheSameKeys(String text) throws IOException {
        assertThat(parse(text)).isEqualTo(new S3Credentials("a", "b", null));
    }

    @ParameterizedTest
    @ValueSource(strings = {"hunter2]", "hunter2", "= hunter2"})
    void doubtfulLineIsNamedButNotQuoted(String line) {
        assertThatThrownBy(() -> parse("ID=a|SECRET=b|" + line + "|SECRET=hunter2")).hasMessageStartingWith("keys, line 3: ")
                .hasMessageNotContaining("hunter2");
    }
}
