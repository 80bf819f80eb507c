package dev.raftd.server.start.startup;

import dev.raftd.api.ArchiveProgress;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.UnavailableException;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.lifecycle.follow.SourceException;
import dev.raftd.server.lifecycle.recover.CopyImport;
import dev.raftd.server.lifecycle.recover.Founders;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.TargetDirectory;
import dev.raftd.server.protocol.source.DownloadedSnapshot;
import dev.raftd.server.protocol.source.EtcdSource;
import dev.raftd.server.protocol.source.SourceDialer;
import dev.raftd.server.start.process.ServiceManager;
import dev.raftd.server.start.settings.MemberConfig;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.log.Identity;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the data directory of a copy's first member from a snapshot of the source.
final class SourceImport {
    private static final Logger LOG = LoggerFactory.getLogger(SourceImport.class);
    private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(5);
    /// The download, and the member's own snapshot.
    private static final int SPACE_FACTOR = 2;

    private final MemberConfig config;
    private final SourceDialer dialer;
    private final Consumer<String> waiting;
    private long loggedNanos = System.nanoTime() - LOG_NANOS;

    /// @param waiting receives the progress, from the first bytes on
    SourceImport(MemberConfig config, SourceDialer dialer, Consumer<String> waiting) {
        this.config = config;
        this.dialer = dialer;
        this.waiting = waiting;
    }

    /// Checks every URL while an operator is there to correct it. Prefers a follower, to spare the source's leader.
    private EtcdSource connect() throws SourceException {
        EtcdSource chosen = null;
        for (String url : config.follow().urls()) {
            EtcdSource member = dialer.connect(url, chosen == null ? 0 : chosen.facts().clusterId());
            Optional.ofNullable(member.facts().versionWarning()).ifPresent(warning -> LOG.warn("--follow: {}: {}", url, warning));
            EtcdSource unused = chosen != null && chosen.facts().isLeader() ? chosen : member;
            chosen = chosen == null || chosen.facts().isLeader() ? member : chosen;
            if (!unused.equals(chosen)) {
                unused.close();
            }
        }
        return Objects.requireNonNull(chosen);
    }

    void run(long id, String peerUrl) throws UnavailableException, RecoveryException {
        Path dir = config.storage().dataDir();
        try (EtcdSource source = connect()) {
            Consumer<ArchiveProgress> progress = step -> report(source.url(), step);
            long startMillis = System.currentTimeMillis();
            // afterwards, the member's snapshot has everything that was complete at this time
            var _ = source.revision();
            var _ = source.requireAuthVersionUnlessOpen();
            List<Long> corruptIds = source.refresh().corruptIds();
            ImportRules.requireUnfenced(corruptIds, corruptIds.isEmpty() ? List.of() : source.voters());
            try (DownloadedSnapshot snapshot = source.snapshot(SPACE_FACTOR, progress)) {
                progress.accept(new ArchiveProgress("reading", 0, 0));
                KvStore store = CopyImport.store(snapshot.file(), source.url(), config.storage().size().indexBytesMax(),
                        MemoryPlan.processHeapBytes());
                // a snapshot has no cluster id
                long revision = source.revision();
                FollowState.Contact contact = new FollowState.Contact(source.facts().clusterId(), config.follow().urls(),
                        System.currentTimeMillis(), revision, startMillis);
                long clusterId = new SecureRandom().nextLong(1, Long.MAX_VALUE);
                CopyImport.found(store, contact, new TargetDirectory(dir.toString(), () -> RealDisk.open(dir),
                        Founders.alone(new Identity(id, clusterId), peerUrl).asSeed(clusterId), new TargetDirectory.RevisionBump(0, false),
                        TargetDirectory.now()), progress);
                LOG.info("imported revision {} of cluster {} from {}", store.revision(), Identity.hex(contact.clusterId()), source.url());
            }
        } catch (SourceException e) {
            throw new UnavailableException("source_unavailable", "--follow: " + e.detail());
        }
    }

    private void report(String url, ArchiveProgress step) {
        String detail = "importing the snapshot of " + url + ": " + step.text();
        waiting.accept(detail);
        if (System.nanoTime() - loggedNanos >= LOG_NANOS) {
            loggedNanos = System.nanoTime();
            LOG.info("{}", detail);
            ServiceManager.status(detail);
            ServiceManager.extendStart();
        }
    }
}
