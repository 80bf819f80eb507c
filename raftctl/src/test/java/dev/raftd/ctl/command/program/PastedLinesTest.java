package dev.raftd.ctl.command.program;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.session.ExitCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Lines that were written for a system shell, in raftctl's shell.
class PastedLinesTest {
    private static final Run WRITTEN = new Run(0, "revision 7  index 12  term 3\n", "");

    private final FakeMember own = new FakeMember().on("PUT /v1/kv/a", Samples.WRITTEN);
    private final FakeMember other = new FakeMember().on("PUT /v1/kv/a", Samples.WRITTEN);

    @AfterEach
    void close() {
        own.close();
        other.close();
    }

    private Run paste(String line) {
        return Ctl.at(own.url()).input(line.replace("OTHER", other.url()) + "\n").run("shell");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raftctl put a 1", "etcdctl put a '$1;'",
            "$ ETCDCTL_API=3 ./bin/etcdctl --command-timeout=1m put a \"b; \\$c\"",
            "sudo env ETCDCTL_API=3 $HOME/bin/etcdctl put a 1", "put a etcdctl", "put a ~", "etcdctl put a '~'", "etcdctl put a b~",
            "put a $b;"})
    void aLineWithoutEndpointsGoesToTheClusterOfTheShell(String line) {
        assertThat(paste(line)).isEqualTo(WRITTEN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcdctl --endpoints=OTHER put a 1", "raftctl put a 1 -e OTHER",
            "ETCDCTL_ENDPOINTS=OTHER \\\n  etcdctl put a 1", "etcdctl \\\n -e OTHER \\\n put a 1",
            "ETCDCTL_ENDPOINTS=OTHER etcdctl put a 1",
            "$ RAFTCTL_ENDPOINTS='OTHER' raftctl put a 1", "ETCDCTL_ENDPOINTS=OTHER ETCDCTL_COMMAND_TIMEOUT=1m etcdctl put a 1"})
    void aLineGoesToTheClusterThatItNames(String line) {
        assertThat(paste(line)).isEqualTo(WRITTEN);
        assertThat(own.requests()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcdctl --endpoints=$ENDPOINTS put a 1", "etcdctl put a \"$(cat f)\"", "etcdctl put a `date`",
            "etcdctl put a 1;", "etcdctl del a &", "etcdctl put a ~/x", "export ETCDCTL_ENDPOINTS=OTHER\netcdctl put a 1",
            "$ export ETCDCTL_API=3 RAFTCTL_ENDPOINTS=OTHER\n\n$ raftctl put a 1", "ETCDCTL_ENDPOINTS=OTHER\netcdctl put a 1",
            "etcdctl del a $FLAGS", "ETCDCTL_DISCOVERY_SRV=example.invalid etcdctl put a 1",
            "ETCDCTL_ENDPOINTS= etcdctl put a 1", "ETCDCTL_API=2 etcdctl put a 1", "HOST=b etcdctl put a 1", "ssh b etcdctl put a 1",
            "ETCDCTL_ENDPOINTS=OTHER put a 1", "etcdctl get a > f", "etcdctl", "etcdctl txn --zork\nput a 1",
            "HOST=b etcdctl txn\n\nput a 1"})
    void aLineThatWouldMeanSomethingElseSendsNothing(String line) {
        Run run = paste(line);
        assertThat(run.status()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).startsWith("raftctl: usage: ");
        assertThat(own.requests()).isEmpty();
        assertThat(other.requests()).isEmpty();
    }

    @Test
    void theShellsOwnCommandsStillRunAfterARefusedVariable() {
        Run run = paste("export ETCDCTL_PASSWORD=secret\nput a 1");
        assertThat(run.out()).isEqualTo(WRITTEN.out());
        assertThat(run.err()).contains("cannot set ETCDCTL_PASSWORD").doesNotContain("secret");
    }

    @Test
    void aRefusalNamesTheWordUnlessTheLineHasAPassword() {
        assertThat(paste("etcdctl put a $VALUE").err()).contains(" in $VALUE; ");
        assertThat(paste("ETCDCTL_USER=a:s3$cret etcdctl put a 1").err()).contains(" in a line; ").doesNotContain("cret");
    }
}
