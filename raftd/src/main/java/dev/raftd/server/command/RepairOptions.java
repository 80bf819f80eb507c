package dev.raftd.server.command;

import dev.raftd.server.Address;
import dev.raftd.server.RaftdConfig;
import dev.raftd.server.process.UsageException;
import java.util.List;
import picocli.CommandLine.Option;

/// The options for self-repair, shared by `raftd start` and `raftd etcd`.
final class RepairOptions {
    @Option(names = "--self-repair", arity = "0..1", fallbackValue = "true", paramLabel = "BOOL", description = {
            "Replace this member automatically if its data directory is empty, rolled back or damaged, and join the listed members if it is new.",
            "A new cluster starts only if all listed members are empty. Set it on all members."})
    private boolean isEnabled;

    @Option(names = "--self-repair-limit", paramLabel = "N", defaultValue = "3", description = {
            "Maximum number of times per hour that one member may replace itself or join; the leader's value applies (default: ${DEFAULT-VALUE})."})
    private int limit;

    @Option(names = "--self-repair-rejoin", arity = "0..1", fallbackValue = "true", paramLabel = "BOOL", description = {
            "Let a removed member set its data aside and join as a new member at its next start. Until then, it waits instead of exiting. "
                    + "Needs --self-repair."})
    private boolean rejoins;

    boolean isEnabled() {
        return isEnabled;
    }

    /// Adds these options to a configuration; see [RaftdConfig.RepairSettings].
    RaftdConfig addTo(RaftdConfig config, Address peerUrl, boolean usesStoredId) throws UsageException {
        if (limit < 1) {
            throw new UsageException("--self-repair-limit: " + limit + " is too low; use 1 or more");
        }
        if (rejoins && !isEnabled) {
            throw new UsageException("--self-repair-rejoin needs --self-repair; set both or neither");
        }
        if (!isEnabled) {
            return config;
        }
        if (List.of("0.0.0.0", "[::]").contains(peerUrl.host())) {
            throw new UsageException("--self-repair: the other members cannot reach this one at " + peerUrl.url()
                    + "; list all members with their peer URLs, including this one");
        }
        RaftdConfig.ClusterOptions cluster = config.cluster();
        return config.withMember(config.id(), new RaftdConfig.ClusterOptions(cluster.peers(), cluster.join(), cluster.token(),
                new RaftdConfig.RepairSettings(peerUrl, limit, usesStoredId, rejoins)));
    }
}
