package dev.raftd.server.start.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.HardState;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.Compare;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class LogFilesCommandTest {
    private static void writeLog(Path dir, Command... commands) {
        List<Entry> entries = new ArrayList<>();
        for (Command command : commands) {
            long index = entries.size() + 1;
            byte[] data = CommandCodec.encode(new Proposal(new ProposalOrigin(1, 7, index), null, command));
            entries.add(new Entry(2, index, EntryType.NORMAL, data));
        }
        try (DataDir data = DataDir.open(RealDisk.open(dir), new Identity(1, 42))) {
            CrashRecovery.Recovered fresh = CrashRecovery.open(data, new LogConfig(64 << 10, 0, 0));
            fresh.log().append(new HardState(2, 0, entries.size()), entries);
            fresh.log().sync();
            fresh.log().close();
        }
    }

    @Test
    void dumpDescribesTransactionsLeasesAndCompactions(@TempDir Path dir) {
        Bytes key = Bytes.utf8("k");
        Operation put = new Operation.Put(key, Bytes.utf8("v"), 0xabL, false);
        Write transaction = new Write(List.of(Compare.modRevision(key, 0)), List.of(put, Write.delete(Bytes.utf8("old"))),
                List.of(RangeQuery.of(KeyRange.of(key))));
        writeLog(dir, new Command.GrantLease(0xab, 60), transaction, new Command.RevokeLease(0xab), new Command.Compact(3));
        StringWriter out = new StringWriter();
        assertThat(new CommandLine(new LogFilesCommand()).setOut(new PrintWriter(out)).execute("dump", "--data-dir", dir.toString()))
                .isZero();
        assertThat(out.toString().lines().map(line -> line.replaceFirst(" \\d+ \\S+@\\d+", ""))).containsExactly(
                "2/1 EntryNormal grant lease ab 60s",
                "2/2 EntryNormal if mod \"k\" = 0 then put \"k\" \"v\" lease=ab; (del \"old\") else get \"k\"",
                "2/3 EntryNormal revoke lease ab",
                "2/4 EntryNormal compact 3");
    }

    private static String output(String command, Path dir) {
        StringWriter out = new StringWriter();
        assertThat(new CommandLine(new LogFilesCommand()).setOut(new PrintWriter(out)).execute(command, "--data-dir", dir.toString()))
                .isZero();
        return out.toString();
    }

    @Test
    void verifyAndLsShowWhyTheLastProcessEnded(@TempDir Path dir) {
        writeLog(dir, new Command.Compact(3));
        assertThat(output("verify", dir)).doesNotContain("ended");
        String reason = "2026-01-02T03:04:05Z with status 75, disk_stalled: a write took 60 s; check the disk, then restart";
        try (DataDir data = DataDir.open(RealDisk.open(dir), new Identity(1, 42))) {
            data.writeExitReason(reason);
        }
        assertThat(output("verify", dir).lines()).contains("The last process ended at " + reason);
        assertThat(output("ls", dir).lines()).as("verify keeps the reason").contains("The last process ended at " + reason);
    }
}
