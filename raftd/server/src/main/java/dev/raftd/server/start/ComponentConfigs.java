package dev.raftd.server.start;

import dev.raftd.server.network.transport.PeerTimeouts;
import com.sun.management.UnixOperatingSystemMXBean;
import dev.raftd.api.StatusResponse;
import dev.raftd.server.access.gate.RequestLimits;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.lifecycle.follow.CopySettings;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.transport.TransportConfig;
import dev.raftd.server.protocol.etcd.HashKv;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.start.process.BuildVersion;
import dev.raftd.server.start.process.CoreLogger;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.MemberConfig;
import dev.raftd.server.start.settings.StorageConfig;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import java.lang.management.ManagementFactory;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Derives the configuration of each component from the options and the memory plan.
record ComponentConfigs(MemberConfig config, MemoryPlan plan, long clusterId) {
    private static final Logger LOG = LoggerFactory.getLogger(ComponentConfigs.class);
    private static final SecureRandom RANDOM = new SecureRandom();
    /// The reserve takes at most 1/RESERVE_DIVISOR of the file system.
    private static final int RESERVE_DIVISOR = 16;
    /// The pauses add about six seconds to a routine snapshot of 64 to 512 MiB.
    private static final Duration PACING_PAUSE = Duration.ofMillis(15);

    LogConfig log() {
        StorageConfig.Tuning tuning = config.storage().tuning();
        return new LogConfig((int) tuning.log().segment(), plan.bytes(MemoryPlan.Share.ENTRY_CACHE), LogConfig.DEFAULT.sparesMax(),
                Math.min(tuning.log().reserve(), RealDisk.totalBytes(config.storage().dataDir()) / RESERVE_DIVISOR),
                tuning.scrubBytesPerSecond());
    }

    ReplicaConfig replica() {
        ReplicaConfig.ReplicaLimits d = ReplicaConfig.ReplicaLimits.DEFAULT;
        StorageConfig.Tuning tuning = config.storage().tuning();
        int timeoutTicks = Math.max(1,
                Math.toIntExact(config.timing().requestTimeout().toMillis() / config.timing().heartbeat().toMillis()));
        ReplicaConfig.ReplicaLimits limits = new ReplicaConfig.ReplicaLimits(timeoutTicks, d.waitingMax(),
                new ReplicaConfig.Compaction(tuning.snapshotLogBytes(), tuning.retainEntries(),
                        config.storage().snapshotEntries(),
                        () -> LockSupport.parkNanos(PACING_PAUSE.toNanos())),
                d.promoteLagMax(), new ReplicaConfig.KeptReadys(d.readys().count(), plan.bytes(MemoryPlan.Share.READYS)),
                d.flow().within(plan), d.stalledMillis());
        StatusResponse.MemberIdentity self = new StatusResponse.MemberIdentity(config.id(), config.name(), Identity.hex(clusterId),
                BuildVersion.NUMBER,
                new StatusResponse.Urls(config.listeners().peers().getFirst().url(), config.listeners().advertised().getFirst().url()),
                config.storage().dataDir().toString());
        ReplicaConfig.ReplicaTiming timing = new ReplicaConfig.ReplicaTiming(config.timing().heartbeat().toMillis(),
                config.timing().electionTicks(),
                ticks -> ticks + ThreadLocalRandom.current().nextInt(ticks));
        return new ReplicaConfig(self, timing, limits, RANDOM.nextLong(), new CoreLogger(),
                new ReplicaConfig.JourneyConfig(tuning.journeyEntries()),
                storeLimits(),
                config.listeners().advertised().stream().map(Address::url).collect(Collectors.joining(",")),
                config.storage().features(), config.site());
    }

    private ReplicaConfig.StoreLimits storeLimits() {
        StorageConfig.RetentionConfig history = config.storage().history();
        StorageConfig.StoreSize size = config.storage().size();
        return new ReplicaConfig.StoreLimits(history.time().toMillis(), history.revisions(), history.isDefault(),
                size.quotaBytes(),
                size.raisesAlarm() ? ReplicaConfig.FullStore.ALARM : ReplicaConfig.FullStore.REFUSE,
                ReplicaConfig.ValueSettings.of(size.indexBytesMax(), plan.bytes(MemoryPlan.Share.VALUE_CACHE)));
    }

    CopySettings copy() {
        RequestLimits requests = config.limits().requests();
        return new CopySettings(config.follow().urls(),
                new CopySettings.MemberLimits(requests.requestBytesMax(), requests.operationsMax(), config.storage().size().indexBytesMax(),
                        config.listeners().clients().stream().anyMatch(Address::isSecure)),
                HashKv::of, CopySettings.PART_BYTES);
    }

    HttpConfig http() {
        HttpConfig.HttpLimits d = HttpConfig.HttpLimits.DEFAULT;
        Set<String> hosts = new HashSet<>(config.listeners().hosts());
        hosts.add(config.listeners().advertised().getFirst().host());
        return new HttpConfig(config.id(), config.listeners().clients().getFirst().host(), hosts, config.listeners().origins(),
                config.limits().streamsMax(),
                new HttpConfig.HttpLimits(connections(), d.sizes().withBodyBytes(config.limits().requests().requestBytesMax()),
                        d.times().withSlowRequest(config.process().slowRequest()).withJourneyMillis(peerTimeouts().roundTripMillis()),
                        d.counts()));
    }

    private HttpConfig.Connections connections() {
        HttpConfig.Connections wanted = config.limits().connections();
        if (!(ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean os)) {
            return wanted;
        }
        HttpConfig.Connections allowed = wanted.within(os.getMaxFileDescriptorCount());
        boolean isDefault = wanted.max() == MemoryPlan.defaultConnectionsMax(MemoryPlan.processHeapBytes());
        // the default exceeds many limits on open files that are high enough
        if (!allowed.equals(wanted) && (!isDefault || allowed.max() < HttpConfig.Connections.DEFAULT.max())) {
            LOG.warn(
                    "using --max-connections {} instead of {}, because this process may open only {} files; raise that limit with 'ulimit -n'",
                    allowed.max(), wanted.max(), os.getMaxFileDescriptorCount());
        }
        return allowed;
    }

    private PeerTimeouts peerTimeouts() {
        return PeerTimeouts.of(config.timing().election());
    }

    TransportConfig transport() {
        return new TransportConfig(config.id(), Identity.hex(clusterId), config.listeners().peers().getFirst().host(),
                TransportConfig.TransportLimits.of(peerTimeouts()).withSnapshotRate(config.storage().tuning().snapshotBytesPerSecond())
                        .withRoomFor(storeLimits().quotaBytes()));
    }
}
