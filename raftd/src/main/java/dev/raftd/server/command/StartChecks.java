package dev.raftd.server.command;

import dev.raftd.MemberIds;
import dev.raftd.server.archive.ArchiveSettings;
import dev.raftd.server.archive.ArchiveTarget;
import dev.raftd.server.process.UsageException;
import dev.raftd.server.recovery.ArchiveComparison;
import dev.raftd.server.recovery.Founders;
import dev.raftd.server.recovery.Founders.Founder;
import dev.raftd.server.recovery.FoundersOrigin;
import dev.raftd.server.recovery.RecoveryException;
import dev.raftd.server.recovery.SingleMemberCluster;
import dev.raftd.server.recovery.Survivor;
import dev.raftd.server.repair.KeptCopies;
import dev.raftd.server.repair.RepairIds;
import dev.raftd.server.settings.Address;
import dev.raftd.server.settings.ClusterConfig;
import dev.raftd.server.settings.InitialCluster;
import dev.raftd.server.settings.MemberConfig;
import dev.raftd.server.startup.ListenAddresses;
import dev.raftd.server.storage.DataDirRewrite;
import dev.raftd.server.storage.Identity;
import dev.raftd.server.storage.RealDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// What `raftd start` and `raftd etcd` do with the data directory before the member opens it.
final class StartChecks {
    private StartChecks() {}

    /// The checks that change no file and need no port. Throws for the first error, and returns the warnings.
    static List<String> dryRun(MemberConfig config) throws UsageException {
        new ListenAddresses(config, config.security().openTls()).requireCertificates();
        var _ = config.openSourceTls();
        Path data = config.storage().dataDir();
        if (RealDisk.exists(data) && !RealDisk.isDirectory(data)) {
            throw new UsageException("--data-dir: " + data + " is not a directory; use the path of a directory");
        }
        List<String> warnings = new ArrayList<>();
        if (!RealDisk.exists(data.resolve("identity"))) {
            config.requireSoleFounder();
            if (config.cluster().peers().isEmpty() && config.cluster().join().isEmpty() && !config.foundsCopy()) {
                warnings.add("found no member's data in " + data + "; a first start needs --peers or --join");
            }
        }
        warnings.addAll(config.machineWarnings());
        return warnings;
    }

    /// Refuses etcd's data, completes an interrupted `--force-new-cluster`, and discards an interrupted import.
    static void prepare(MemberConfig config, @Nullable Path walDir) throws RecoveryException {
        Path dir = config.storage().dataDir();
        finishBeside(dir);
        if (RealDisk.isDirectory(dir) && DataDirRewrite.pendingReplacement(RealDisk.openReadOnly(dir)) != null) {
            logNewCluster(SingleMemberCluster.finish(RealDisk.open(dir), NewClusterOptions.newClusterId(), NewClusterOptions.now()));
        }
        // the usual advice is to stop etcd and move its data, but this etcd is probably the source
        if (!config.follow().urls().isEmpty() && !RealDisk.exists(dir.resolve("identity")) && EtcdDataDir.find(dir, null) != null) {
            throw RecoveryException.etcdData("--follow: " + dir + " holds data of etcd; nothing was changed; a copy needs its own "
                    + "directory, so use an empty --data-dir", List.of());
        }
        EtcdDataDir.refuse(dir, walDir, restoreOptions(config));
        EtcdDataDir.refuseIfNewer(dir);
        if (config.foundsCopy() && RealDisk.isDirectory(dir)) {
            DataDirRewrite.discardUnfinished(RealDisk.open(dir));
        }
    }

    /// The options with which `raftd restore` creates this member.
    private static EtcdDataDir.RestoreOptions restoreOptions(MemberConfig config) {
        ClusterConfig.NamedMember named = config.cluster().named();
        Map<?, Address> members = named == null ? config.cluster().peers() : named.initial().urls();
        String list = members.entrySet().stream().map(e -> e.getKey() + "=" + e.getValue().url()).collect(Collectors.joining(","));
        List<String> words = new ArrayList<>(List.of(named == null ? "--id" : "--name", config.cluster().launch().key()));
        if (named == null) {
            words.addAll(members.isEmpty() ? List.of() : List.of("--peers", list));
        } else if (named.initial().isListed()) {
            words.addAll(List.of("--initial-cluster", list, "--initial-cluster-token=" + config.cluster().token()));
        } else if (named.advertised() != null) {
            words.addAll(List.of(InitialCluster.ADVERTISE, named.advertised().url()));
        }
        return new EtcdDataDir.RestoreOptions(words, Math.max(1, members.size()), config.listeners().advertised().getFirst().url());
    }

    private static void finishBeside(Path dir) {
        Path parent = dir.getParent();
        String name = String.valueOf(dir.getFileName());
        if (parent != null && RealDisk.exists(parent.resolve(SingleMemberCluster.beside(name)))) {
            SingleMemberCluster.finishBeside(RealDisk.open(parent), name, RealDisk.exists(dir.resolve("identity")));
        }
    }

    /// Implements `--force-new-cluster`.
    static void forceNewCluster(MemberConfig config) throws RecoveryException, UsageException {
        Path dir = config.storage().dataDir();
        ArchiveSettings archive = config.backup();
        if (RealDisk.exists(dir.resolve("identity"))) {
            ClusterConfig.RepairSettings repair = config.cluster().repair();
            Identity stored = OwnId.identity(config);
            if (stored != null && stored.memberId() != config.id()
                    && (repair == null || !RepairIds.isFor(repair.peerUrl().url(), stored.memberId()))) {
                throw new UsageException("--force-new-cluster: " + dir + " belongs to member " + stored.memberId() + ", not " + config.id()
                        + "; correct --id or --data-dir");
            }
            if (archive != null) {
                compareWithArchive(dir, archive.target());
            }
            logNewCluster(SingleMemberCluster.make(RealDisk.open(dir), NewClusterOptions.newClusterId(), NewClusterOptions.now()));
        }
    }

    /// Only warns: scripts rely on the flag, and the archive keeps the writes that the log lacks.
    private static void compareWithArchive(Path dir, ArchiveTarget archive) throws RecoveryException {
        try (Survivor member = Survivor.open(dir.toString(), RealDisk.openReadOnly(dir))) {
            if (member.isUsable() && !SingleMemberCluster.isAlone(member)) {
                ArchiveComparison comparison = ComparedArchive.compare(member, false, archive);
                LoggerFactory.getLogger(StartChecks.class).warn("--force-new-cluster: {}{}", comparison.text(), comparison.mayLoseWrites()
                        ? "; the new cluster may lack acknowledged writes; " + ComparedArchive.next(comparison, "")
                        : "");
            }
        }
    }

    private static void logNewCluster(@Nullable String formerData) {
        if (formerData != null) {
            LoggerFactory.getLogger(StartChecks.class)
                    .warn("created a new cluster with this member only; the old cluster's data is in {}; to delete it: {}", formerData,
                            KeptCopies.deleteCommand(formerData));
        }
    }

    /// Release cf918151 read `data-dir: null` and an empty `ETCD_NAME` literally. Its member must not start again with an empty store.
    ///
    /// @param dir the default data directory
    static void requireNotMisplaced(Path dir) throws UsageException {
        for (String name : List.of("null", "~", ".etcd")) {
            Path other = Path.of(name).toAbsolutePath();
            if (!RealDisk.exists(dir) && RealDisk.exists(other.resolve("identity"))) {
                throw new UsageException("--data-dir: " + dir + " does not exist, but " + other
                        + " holds a member's data; rename that directory, or specify --data-dir");
            }
        }
    }

    /// Checks the settings against a directory that was restored and not started yet.
    static void requireFounders(MemberConfig config) throws RecoveryException, UsageException {
        ClusterConfig.NamedMember named = config.cluster().named();
        if (named != null) {
            requireFounders(config, named.initial(), named.advertised());
            return;
        }
        Path dir = config.storage().dataDir();
        List<Founder> founders = founders(dir);
        Map<Long, Address> peers = config.cluster().peers();
        if (founders.isEmpty()) {
            return;
        }
        Founder self = founders.stream().filter(founder -> founder.id() == config.id()).findFirst().orElse(null);
        if (self != null && mayListOthers(config) && (!peers.containsKey(self.id()) || isAt(self, peers.get(self.id())))) {
            return;
        }
        boolean agrees = peers.isEmpty() || peers.size() == founders.size();
        for (Founder founder : founders) {
            agrees &= peers.isEmpty() || isAt(founder, peers.get(founder.id()));
        }
        if (!agrees) {
            throw contradiction("--peers", peers.values(), dir, founders, "--id and --peers");
        }
        for (Address url : config.cluster().join()) {
            if (founders.size() == 1 || !isAnyAt(founders, url)) {
                throw contradiction("--join", config.cluster().join(), dir, founders, "--id and --peers");
            }
        }
    }

    /// The same for a member without `--id`. As in etcd, the list of members may be omitted.
    ///
    /// @param advertised this member's peer URL, if it was given
    private static void requireFounders(MemberConfig config, InitialCluster initial, @Nullable Address advertised)
            throws RecoveryException, UsageException {
        Path dir = config.storage().dataDir();
        List<Founder> founders = founders(dir);
        Founder self = founders.stream().filter(founder -> founder.id() == config.id()).findFirst().orElse(null);
        if (self == null) {
            return;
        }
        String options = "--name and --initial-cluster";
        if (initial.isListed()) {
            Address ownUrl = initial.requireOwnUrl(config.name(), null);
            boolean agrees = initial.urls().size() == founders.size();
            for (Address url : initial.urls().values()) {
                agrees &= isAnyAt(founders, url);
            }
            if (!agrees && !mayListOthers(config)) {
                throw contradiction("--initial-cluster", initial.urls().values(), dir, founders, options);
            }
            if (!isAt(self, ownUrl)) {
                throw otherMember("--name", ownUrl, dir, self);
            }
        }
        if (advertised != null && !isAt(self, advertised)) {
            throw otherMember(InitialCluster.ADVERTISE, advertised, dir, self);
        }
    }

    private static boolean mayListOthers(MemberConfig config) {
        return switch (FoundersOrigin.read(config.storage().dataDir())) {
            case CHOSEN -> false;
            case FORMER_MEMBERS -> true;
            case SURVIVOR -> config.cluster().repair() != null;
        };
    }

    private static List<Founder> founders(Path dir) throws RecoveryException {
        String text = RealDisk.isDirectory(dir) ? DataDirRewrite.foundersIfUnstarted(RealDisk.openReadOnly(dir)) : null;
        return text == null ? List.of() : Founders.parse(text, dir.toString());
    }

    /// A single member that was restored without a peer URL matches any.
    private static boolean isAt(Founder founder, @Nullable Address url) throws UsageException {
        return url != null && (founder.peerUrl() == null || Address.parse("peer URL", founder.peerUrl()).isSameAs(url));
    }

    private static boolean isAnyAt(List<Founder> founders, Address url) throws UsageException {
        for (Founder founder : founders) {
            if (isAt(founder, url)) {
                return true;
            }
        }
        return false;
    }

    private static RecoveryException contradiction(String option, Collection<Address> given, Path dir, List<Founder> founders,
            String restoreOptions) {
        String restored = founders.stream().map(f -> MemberIds.text(f.id()) + (f.peerUrl() == null ? "" : "=" + f.peerUrl()))
                .collect(Collectors.joining(","));
        return RecoveryException.otherMembers(option + " lists " + given.stream().map(Address::url).collect(Collectors.joining(","))
                + ", but " + dir + " was restored as a new cluster with " + (founders.size() == 1 ? "the only member " : "the members ")
                + restored + "; correct or remove " + option + ", or empty the directory and run 'raftd restore' with " + restoreOptions
                + " on each member");
    }

    private static RecoveryException otherMember(String option, Address given, Path dir, Founder self) {
        return RecoveryException.otherMembers(option + " describes the member at " + given.url() + ", but " + dir
                + " was restored for the member at " + self.peerUrl() + "; correct " + option
                + " or --data-dir, or empty the directory and restore it for this member");
    }
}
