package dev.raftd.ctl.command.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.ClientId;
import dev.raftd.api.ClientsResponse.ClientLoad;
import dev.raftd.api.ClientsResponse.HotKey;
import dev.raftd.api.ClientsResponse.PrefixLoad;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.Load;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.UsageSamples;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.view.ClientsView;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClientsCommandTest {
    private final FakeMember member = new FakeMember();
    private final Ctl ctl = Ctl.at(member.url()).patient();

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void showsTheClientsWithOneRequest() {
        member.on("GET /v1/clients?window=minute", UsageSamples.clients());
        Ctl.Run run = ctl.run("clients");
        assertThat(run.status()).as("member 3 is missing").isEqualTo(ExitCode.INCOMPLETE);
        assertThat(run.out()).isEqualTo("""
                last 60 s on members 1 and 2: 1001 requests/s, 12 errors, 85000 open watches
                member 3 did not answer; its requests are missing
                counts are approximate: a share may be up to 2 percentage points too low

                CLIENT                     SHARE  REQ/S  WRITES/S      IN/S    OUT/S    MEAN
                10.0.0.7 (grpc-go/1.72.1)   100%   1000       900  2.00 MiB  102 KiB  8.00ms
                  main prefix /registry/pods/web/ (pods in namespace web)
                  310 failed compares, 1 new lease
                alice                        <1%    0.5         0       0 B      0 B  0.30ms
                  85000 open watches; main prefix jobs/
                  12 errors (last: permission_denied), 2 new watches

                HOT KEY                    FAILED COMPARES  CLIENTS
                /registry/leases/web/lock              310        2
                  leases lock in namespace web; main client 10.0.0.7 (grpc-go/1.72.1)
                """);
        assertThat(member.requests()).hasSize(1);
    }

    @Test
    void showsThePrefixesOfTheLastHour() {
        member.on("GET /v1/clients?window=hour", UsageSamples.clients());
        assertThat(ctl.run("clients", "--prefixes", "--window", "hour").out()).containsSubsequence("\nPREFIX ",
                "\n/registry/pods/web/   100%", "\n  pods in namespace web; main client 10.0.0.7 (grpc-go/1.72.1)\n", "\njobs/ ",
                "\n  main client alice\n");
        assertThat(ctl.run("clients", "--window", "day").status()).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void jsonIsTheResponse() {
        member.on("GET /v1/clients", UsageSamples.clients());
        assertThat(ctl.run("clients", "-o", "json").out()).isEqualTo(FakeMember.json(UsageSamples.clients()) + "\n");
    }

    @Test
    void anIdleClusterHasNoTable() {
        member.on("GET /v1/clients",
                new ClientsResponse(List.of(1L), List.of(), 0, Load.NONE, 0, 0, List.of(), List.of(), List.of(), false));
        assertThat(ctl.run("clients").out()).isEqualTo("last 0 s on member 1: 0 requests/s, 0 errors, 0 open watches\n");
    }

    @Test
    void aMemberWithoutThePathIsAFailureThatNamesTheSupportedReleases() {
        Run run = ctl.run("clients");
        assertThat(run.status()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains("not_found", "a member that runs 0.6.0 or later");
    }

    @Test
    void longAndHostileNamesAreEscapedAndFitInto80Columns() {
        ClientId client = new ClientId("\u001b[2J" + "n".repeat(100), "agent\nforged row");
        Bytes prefix = Bytes.utf8("/registry/\u001b]0;x\u0007/" + "p".repeat(150) + "/");
        Load load = UsageSamples.HEAVY;
        ClientsResponse answer = new ClientsResponse(List.of(1L), List.of(), 1, load, 1, 0,
                List.of(new ClientLoad(client, load, 1, prefix, "\u001b", prefix)), List.of(new PrefixLoad(prefix, load, client)),
                List.of(new HotKey(prefix, 9, client, 1)), false);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        LineOutput out = new LineOutput(new PrintStream(bytes, false, StandardCharsets.UTF_8), false, () -> 80);
        ClientsView.clients(answer, out);
        ClientsView.prefixes(answer, out);
        String text = bytes.toString(StandardCharsets.UTF_8);
        assertThat(text).doesNotContain("\u001b", "\u0007", "\nforged");
        assertThat(text.lines()).allMatch(line -> line.length() <= 80);
        assertThat(text.replace("\n  ", "")).as("the whole name").contains("\\x1b[2J" + "n".repeat(100));
    }
}
