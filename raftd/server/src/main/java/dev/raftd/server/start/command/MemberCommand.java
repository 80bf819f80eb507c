package dev.raftd.server.start.command;

import static dev.raftd.server.start.settings.SettingTable.DATA_DIR;
import static dev.raftd.server.start.settings.SettingTable.FORCE_NEW_CLUSTER;
import static dev.raftd.server.start.settings.SettingTable.LOG_FORMAT;
import static dev.raftd.server.start.settings.SettingTable.LOG_LEVEL;
import static dev.raftd.server.start.settings.SettingTable.WAL_DIR;

import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.network.net.ReadPool;
import dev.raftd.server.start.Raftd;
import dev.raftd.server.start.process.BuildVersion;
import dev.raftd.server.start.process.StartCache;
import dev.raftd.server.start.settings.Dialect;
import dev.raftd.server.start.settings.LogOutputs;
import dev.raftd.server.start.settings.MemberConfig;
import dev.raftd.server.start.settings.Sources;
import dev.raftd.server.start.startup.RealHost;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a member, for `raftd start` and `raftd etcd`.
abstract class MemberCommand extends SettingsCommand {
    MemberCommand(Dialect dialect, Map<String, String> environment) {
        super(dialect, environment);
    }

    /// Called once the log has its format. Returns the receiver of the startup message.
    abstract Consumer<String> logStarted(Logger log) throws UsageException;

    @Override
    public final Integer call() throws Exception {
        Sources sources = sources();
        EtcdLog.configure(sources.get(LOG_FORMAT), sources.get(LOG_LEVEL), LogOutputs.of(sources));
        Logger log = LoggerFactory.getLogger(getClass());
        Consumer<String> announce = logStarted(log);
        ReadPool.reserveCarriers();
        return Raftd.run(host(), announce.andThen(_ -> log.info("version {}, heap {} MiB, arguments: {}", BuildVersion.NUMBER,
                MemoryPlan.processHeapBytes() >> 20, sources.summary())).andThen(_ -> StartCache.logIfUnused(log)));
    }

    final MemberConfig given() throws UsageException {
        try {
            return MemberConfig.of(sources());
        } finally {
            // a misspelled variable may be the cause of the error
            sources().warnings().forEach(warning -> LoggerFactory.getLogger(getClass()).warn("{}", warning));
        }
    }

    final RealHost host() throws UsageException {
        return new RealHost(given(),
                new RealHost.Options(sources().get(FORCE_NEW_CLUSTER), sources().find(DATA_DIR) == null, sources().find(WAL_DIR)));
    }
}
