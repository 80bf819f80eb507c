package dev.raftd.it.speed;

import dev.raftd.server.protocol.etcd.EtcdApi;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/// Whether three members return their memory after many puts to one key, with compactions.
final class MemoryAfterLoad {
    private static final int LOAD_SECONDS = Integer.getInteger("speed.loadSeconds", 120);
    private static final int COMPACTION_SECONDS = 5;
    private static final int IN_FLIGHT = 64;

    private MemoryAfterLoad() {}

    static void compare(Path dir, Report report) throws IOException, InterruptedException {
        for (Program program : Program.chosen()) {
            try (Servers servers = Servers.start(program, 3, Servers.Limits.DEFAULT, dir)) {
                Server leader = servers.leader();
                for (int seconds = 0; seconds < LOAD_SECONDS; seconds += COMPACTION_SECONDS) {
                    H2load.run(servers, H2load.Load.of(H2load.Operation.PUT, IN_FLIGHT), COMPACTION_SECONDS, dir);
                    leader.client.call(Client.COMPACT,
                            EtcdApi.CompactionRequest.newBuilder().setRevision(leader.client.status().getHeader().getRevision()).build());
                }
                report.cost("resident memory of the leader after a load, MiB", program, leader.memoryMebibytes("status", "VmRSS"));
                Thread.sleep(Duration.ofMinutes(1));
                report.cost("the same a minute later, MiB", program, leader.memoryMebibytes("status", "VmRSS"));
            }
        }
    }
}
