package dev.raftd.ctl.command.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.ChangesResponse;
import dev.raftd.api.GetResponse;
import dev.raftd.api.KeyValue;
import dev.raftd.api.PastChange;
import dev.raftd.api.RangeResponse;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.view.KubernetesValues;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DescribeOptionTest {
    private static final String KEY = "/registry/a";
    private static final Bytes POD = KubernetesValues.protobuf("v1", "Pod", "web", "a");
    private static final String SUMMARY = "(v1 Pod web/a, protobuf, 39 bytes)";
    private static final String LITERAL = Printable.quoted(POD);

    private final FakeMember member = new FakeMember();
    private final Ctl pipe = Ctl.at(member.url()).patient();
    private final Ctl terminal = Ctl.at(member.url()).patient().onTerminal();

    @BeforeEach
    void serve() {
        KeyValue kv = new KeyValue(Bytes.utf8(KEY), POD, 5, 7, 2, 0);
        member.on("GET /v1/kv/%2Fregistry%2Fa", new GetResponse(12, 7, kv)).on("GET /v1/kv/k", Samples.got(POD))
                .on("GET /v1/kv", new RangeResponse(12, 7, List.of(kv), null))
                .on("GET /v1/changes", new ChangesResponse(7, 0, List.of(new PastChange(kv, null, null, null)), null));
    }

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void aTerminalShowsDescriptions() {
        assertThat(terminal.run("get", KEY).out()).startsWith("kind        Pod\napiVersion  v1\n");
        assertThat(terminal.run("get", "--prefix", "/registry/").out()).isEqualTo(KEY + " " + SUMMARY + "\n");
        assertThat(terminal.run("get", "/a", "/z").out()).isEqualTo(KEY + " " + SUMMARY + "\n");
        assertThat(terminal.run("ls").out()).contains(SUMMARY);
        assertThat(terminal.run("history", KEY).out()).contains(SUMMARY);
    }

    @Test
    void aPipeGetsTheValues() {
        assertThat(pipe.run("get", KEY).out()).isEqualTo(POD.asUtf8() + "\n");
        assertThat(pipe.run("get", "--prefix", "/registry/").out()).isEqualTo(KEY + " " + LITERAL + "\n");
        assertThat(pipe.run("get", "/a", "/z").out()).isEqualTo(KEY + " " + LITERAL + "\n");
        assertThat(pipe.run("ls").out()).contains("\"k8s\\x00");
        assertThat(pipe.run("history", KEY).out()).contains("\"k8s\\x00");
    }

    @Test
    void optionsThatAskForValuesAlsoWorkOnATerminal() {
        assertThat(terminal.run("get", KEY, "--no-describe").out()).isEqualTo(LITERAL + "\n");
        assertThat(terminal.run("get", KEY, "--print-value-only").out()).isEqualTo(LITERAL + "\n");
        assertThat(terminal.run("get", KEY, "--raw").out()).isEqualTo(POD.asUtf8());
        assertThat(terminal.run("get", KEY, "-o", "json").out()).isEqualTo(pipe.run("get", KEY, "-o", "json").out()).contains("k8s\\u0000");
    }

    @Test
    void theOptionDescribesAnyKeyInAPipe() {
        assertThat(terminal.run("get", "k").out()).isEqualTo(LITERAL + "\n");
        assertThat(pipe.run("get", "k", "--describe").out()).startsWith("kind        Pod\n");
        assertThat(pipe.run("get", "k", "--describe", "--raw").status()).isEqualTo(ExitCode.USAGE);
    }
}
