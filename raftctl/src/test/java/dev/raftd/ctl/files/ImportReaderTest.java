package dev.raftd.ctl.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.Bytes;
import dev.raftd.ctl.files.ImportReader.MalformedExportException;
import dev.raftd.text.TextInput;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
final class ImportReaderTest {
    private static List<ImportedKey> read(InputStream in) throws Exception {
        List<ImportedKey> keys = new ArrayList<>();
        new ImportReader(false, keys::add).read(TextInput.of(in, "test"));
        return keys;
    }

    private static InputStream text(String text) {
        return new ByteArrayInputStream(text.getBytes(UTF_8));
    }

    @SuppressWarnings("InputStreamSlowMultibyteRead") // the reader stops after a few megabytes
    private static InputStream endless(String start, String repeated) {
        byte[] bytes = repeated.getBytes(UTF_8);
        return new SequenceInputStream(text(start), new InputStream() {
            private long offset;

            @Override
            public int read() {
                return bytes[(int) (offset++ % bytes.length)];
            }
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                | x                | line 1 is not of the form
            ''                                | [                | line 1 is not of the form
            ''                                | {"a":            | nesting depth
            {"                                | x                | Name length
            {"key":"k","value":"              | x                | line 1 (key k) is too large
            {"key":"                          | x                | line 1 is too large
            {"rows":[                         | 1,               | more than 1000 values
            {"header":{"revision":1},"kvs":[  | {"key":"aw=="},  | --keys-only
            """)
    void endlessInputIsRefusedInAShortMessage(String start, String repeated, String reason) {
        assertThatThrownBy(() -> read(endless(start, repeated))).isInstanceOf(MalformedExportException.class).message().contains(reason)
                .hasSizeLessThan(200);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"key":"k","value":1}                                | is not a string
            {"key":"k"}                                          | is missing
            {"key":"k","value":"\\ud800"}                        | lone surrogate
            {"key":"k","value":{"base64":"?"}}                   | invalid base64
            {"key":"k","value":"v","ttl":5}                      | unknown field 'ttl'
            {"key":"k","value":"v","lease":"-1"}                 | is not a lease id
            {"key":"k","value":"v","lease":"a","ttlSeconds":1.5} | is not a positive
            {"key":"k","value":"v",}                             | Unexpected character
            {"key":"aw==","mod_revision":2,"value":"?"}          | is not base64
            """)
    void anErrorNamesTheLineAndTheKey(String record, String reason) {
        assertThatThrownBy(() -> read(text("{\"key\":\"first\",\"value\":\"\"}\n" + record))).message().startsWith("line 2 (key k) ")
                .contains(reason);
    }

    @Test
    void aValueThatAMemberCanBeSetToAcceptIsRead() throws Exception {
        Bytes value = Bytes.of(new byte[(15 << 20) - 10]);

        assertThat(read(text("{\"key\":\"k\",\"value\":{\"base64\":\"" + value.toBase64() + "\"},\"lease\":\"FF\",\"ttlSeconds\":5}")))
                .containsExactly(new ImportedKey(1, Bytes.utf8("k"), value, 255, 5L));
    }

    @Test
    void theLimitsApplyToEachRecordAlone() throws Exception {
        String kv = "{\"key\":\"aw==\",\"value\":\"dg==\"}";

        assertThat(read(text("{\"header\":{\"revision\":1},\"kvs\":[" + (kv + ",").repeat(2_000) + kv + "]}"))).hasSize(2_001);
    }
}
