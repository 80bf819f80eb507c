package dev.raftd.server.startup;

import dev.raftd.api.ArchiveProgress;
import dev.raftd.api.Outcome;
import dev.raftd.api.Problem;
import dev.raftd.server.follow.SourceException;
import dev.raftd.server.kv.FollowState;
import dev.raftd.server.kv.KvStore;
import dev.raftd.server.kv.StoreState;
import dev.raftd.server.process.ServiceManager;
import dev.raftd.server.process.UnavailableException;
import dev.raftd.server.process.UsageException;
import dev.raftd.server.recovery.CopyImport;
import dev.raftd.server.recovery.Founders;
import dev.raftd.server.recovery.RecoveryException;
import dev.raftd.server.recovery.TargetDirectory;
import dev.raftd.server.repair.PeerState;
import dev.raftd.server.settings.Address;
import dev.raftd.server.settings.MemberConfig;
import dev.raftd.server.source.DownloadedSnapshot;
import dev.raftd.server.source.EtcdSource;
import dev.raftd.server.source.SourceDialer;
import dev.raftd.server.storage.Identity;
import dev.raftd.server.storage.RealDisk;
import dev.raftd.server.tls.MemberTls;
import dev.raftd.server.transport.WaitingPorts;
import dev.raftd.why.CauseCode;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The start of a member with `--follow`: imports the source's snapshot into an empty data directory, and refuses other data.
public final class CopyStart {
    private static final Logger LOG = LoggerFactory.getLogger(CopyStart.class);
    private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(5);
    /// The download, and the member's own snapshot.
    private static final int SPACE_FACTOR = 2;
    /// An empty member that does not count towards the founding of a cluster.
    private static final PeerState ALONE = new PeerState(PeerState.Phase.LOST, 0, List.of(), null, 0);

    private final MemberConfig config;
    private final MemberTls tls;
    private final SourceDialer dialer;
    private long loggedNanos;

    /// Reads the files of the source's certificates and password.
    public CopyStart(MemberConfig config, MemberTls tls) throws UsageException {
        this.config = config;
        this.tls = tls;
        dialer = new SourceDialer(config.follow(), config.openSourceTls(), () -> RealDisk.open(config.storage().dataDir()));
    }

    public SourceDialer dialer() {
        return dialer;
    }

    /// Imports the source if this member founds a copy by itself. With `--self-repair`, [SelfRepairStart] decides that.
    public void importIfEmpty() throws UsageException, UnavailableException, RecoveryException {
        if (!config.foundsCopy() || config.cluster().repair() != null || ClusterEntry.hasData(config.storage().dataDir())) {
            return;
        }
        config.requireSoleFounder();
        ListenAddresses addresses = new ListenAddresses(config, tls);
        addresses.requireUsable();
        Address listed = config.cluster().peers().get(config.id());
        String peerUrl = (listed != null ? listed : config.listeners().peers().getFirst()).url();
        try (EtcdSource source = connect();
                DownloadPorts ports = new DownloadPorts(addresses)) {
            importFrom(source, config.id(), peerUrl, ports::publish);
        }
    }

    /// The ports while a member without `--self-repair` imports. They open with the first bytes, because that needs the data directory.
    private final class DownloadPorts implements AutoCloseable {
        private final ListenAddresses addresses;
        private @Nullable WaitingPorts ports;

        DownloadPorts(ListenAddresses addresses) {
            this.addresses = addresses;
        }

        void publish(Problem problem) {
            if (ports != null) {
                ports.publish(ALONE, problem, null);
                return;
            }
            WaitingPorts opened = new WaitingPorts(ALONE, problem);
            ports = opened;
            try {
                addresses.selfSign(RealDisk.open(config.storage().dataDir()));
                addresses.bind(opened::port);
            } catch (UsageException | UnavailableException e) {
                // the start reports it again after the import, which is then not repeated
                LOG.warn("{}", e.getMessage());
            }
        }

        @Override
        public void close() {
            if (ports != null) {
                ports.close();
            }
        }
    }

    /// Creates the data directory of the copy's first member.
    ///
    /// @param waiting receives the answer for clients while the import runs
    void importAs(long id, String peerUrl, Consumer<Problem> waiting) throws UnavailableException, RecoveryException {
        waiting.accept(importing("connecting to the source"));
        try (EtcdSource source = connect()) {
            importFrom(source, id, peerUrl, waiting);
        }
    }

    /// Checks every URL while an operator is there to correct it. Prefers a follower, to spare the source's leader.
    private EtcdSource connect() throws UnavailableException {
        EtcdSource chosen = null;
        try {
            for (String url : config.follow().urls()) {
                EtcdSource member = dialer.connect(url, chosen == null ? 0 : chosen.facts().clusterId());
                EtcdSource unused = chosen != null && chosen.facts().isLeader() ? chosen : member;
                chosen = chosen == null || chosen.facts().isLeader() ? member : chosen;
                if (!unused.equals(chosen)) {
                    unused.close();
                }
            }
        } catch (SourceException e) {
            throw unavailable(e);
        }
        return Objects.requireNonNull(chosen);
    }

    private static UnavailableException unavailable(SourceException e) {
        return new UnavailableException("source_unavailable", "--follow: " + e.detail());
    }

    private void importFrom(EtcdSource source, long id, String peerUrl, Consumer<Problem> waiting)
            throws UnavailableException, RecoveryException {
        Path dir = config.storage().dataDir();
        loggedNanos = System.nanoTime() - LOG_NANOS;
        Consumer<ArchiveProgress> progress = step -> report(source.url(), step, waiting);
        long startMillis = System.currentTimeMillis();
        try {
            // afterwards, the member's snapshot has everything that was complete at this time
            var _ = source.revision();
            try (DownloadedSnapshot snapshot = source.snapshot(SPACE_FACTOR, progress)) {
                progress.accept(new ArchiveProgress("reading", 0, 0));
                KvStore store = CopyImport.store(snapshot.file(), source.url(), config.storage().size().indexBytesMax());
                // a snapshot has no cluster id
                long revision = source.revision();
                FollowState.Contact contact = new FollowState.Contact(source.facts().clusterId(), config.follow().urls(),
                        System.currentTimeMillis(), revision, startMillis);
                long clusterId = new SecureRandom().nextLong(1, Long.MAX_VALUE);
                CopyImport.found(store, contact, new TargetDirectory(dir.toString(), () -> RealDisk.open(dir),
                        Founders.alone(new Identity(id, clusterId), peerUrl).asSeed(clusterId), new TargetDirectory.RevisionBump(0, false),
                        Instant.now().truncatedTo(ChronoUnit.SECONDS).toString()), progress);
                LOG.info("imported revision {} of cluster {} from {}", store.revision(), Identity.hex(contact.clusterId()), source.url());
            }
        } catch (SourceException e) {
            throw unavailable(e);
        }
    }

    private static Problem importing(String detail) {
        return Problem.of(503, CauseCode.IMPORTING.toString(), detail, Outcome.NOT_APPLIED, CauseCode.IMPORTING.next());
    }

    private void report(String url, ArchiveProgress step, Consumer<Problem> waiting) {
        String detail = "importing the snapshot of " + url + ": " + step.text();
        waiting.accept(importing(detail));
        if (System.nanoTime() - loggedNanos >= LOG_NANOS) {
            loggedNanos = System.nanoTime();
            LOG.info("{}", detail);
            ServiceManager.status(detail);
            // the unit's timeout is meant for an ordinary start
            ServiceManager.notify("EXTEND_TIMEOUT_USEC=" + TimeUnit.MINUTES.toMicros(15));
        }
    }

    /// A promoted member must be able to restart with its old settings, but must not pass for a copy of another source.
    public void checkIfPromoted(StoreState store) throws RecoveryException {
        FollowState follow = store.follow();
        if (config.follow().urls().isEmpty() || follow == null || follow.phase() != FollowState.Phase.PROMOTED) {
            return;
        }
        String next = "remove --follow from the settings of all members; a new copy needs empty data directories";
        if (Collections.disjoint(config.follow().urls(), follow.contact().urls())) {
            throw RecoveryException.otherMembers("--follow: " + config.storage().dataDir() + " holds a promoted cluster; " + next);
        }
        LOG.warn("--follow has no effect, because this cluster was promoted and accepts writes; {}", next);
    }

    /// Refuses the usual mistake before anything in the data directory changes.
    public void requireNoOtherData() throws RecoveryException {
        Path dir = config.storage().dataDir();
        if (!config.follow().urls().isEmpty() && RealDisk.isDirectory(dir) && CopyImport.holdsOrdinaryCluster(RealDisk.openReadOnly(dir))) {
            throw notACopy();
        }
    }

    /// Refuses the rest, such as the restore of a copy. A member of a copy has its state in its first snapshot, or has no entries yet.
    public void requireCopy(StoreState store, long lastIndex) throws RecoveryException {
        if (!config.follow().urls().isEmpty() && store.follow() == null && lastIndex > 0) {
            throw notACopy();
        }
    }

    private RecoveryException notACopy() {
        return RecoveryException.otherMembers("--follow: " + config.storage().dataDir() + " holds the data of a cluster that is not "
                + "a copy; remove --follow to run that cluster, or use an empty --data-dir for the copy");
    }
}
