package dev.raftd.server.start.startup;

import dev.raftd.server.network.transport.PeerTimeouts;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.UnavailableException;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.archive.ArchiveFinding;
import dev.raftd.server.lifecycle.archive.ArchiveSettings;
import dev.raftd.server.lifecycle.archive.BackgroundProbe;
import dev.raftd.server.lifecycle.incarnation.Occupant;
import dev.raftd.server.lifecycle.recover.EtcdDataDir;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.lifecycle.repair.RepairAnswer;
import dev.raftd.server.network.tls.MemberTls;
import dev.raftd.server.network.transport.CallingMember;
import dev.raftd.server.network.transport.ClusterClient;
import dev.raftd.server.network.transport.FanOut;
import dev.raftd.server.network.transport.FanOut.PeerAnswer;
import dev.raftd.server.network.transport.OccupantProbe;
import dev.raftd.server.network.transport.PeerDialer;
import dev.raftd.server.network.transport.RelayDialer;
import dev.raftd.server.network.transport.RepairClient;
import dev.raftd.server.protocol.source.CertificateProbe;
import dev.raftd.server.protocol.source.SourceDialer;
import dev.raftd.server.start.process.ExitReason;
import dev.raftd.server.start.process.ProcessExit;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.start.settings.InitialCluster;
import dev.raftd.server.start.settings.MemberConfig;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.legacy.OldDirectories;
import dev.raftd.server.store.log.DataDirRewrite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives a start its files, sockets and time. Confined to the thread that starts the member, except for [#states] and
/// [#waitAfterRemoval].
public final class RealHost implements StartHost {
    private static final Duration PAUSE = Duration.ofMillis(300);

    public final MemberConfig config;
    public final MemberTls tls;
    public final PeerDialer dialer;
    public final SourceDialer source;
    public final ListenAddresses addresses;
    private final Path dir;
    private final Options options;
    private final RepairSurvey survey;
    private final WaitingMember waiting;
    /// Members that the settings may not list, but that should learn why the start fails.
    private final Set<String> witnesses = new LinkedHashSet<>();
    /// Null until the source has been asked.
    private @Nullable Boolean isCertificateAskedFor;

    /// The settings that matter only before the member runs.
    ///
    /// @param walDir the value of etcd's `--wal-dir`
    public record Options(boolean forcesNewCluster, boolean hasDefaultDirectory, @Nullable Path walDir) {}

    /// Reads the certificates, and the source's password.
    public RealHost(MemberConfig config, Options options) throws UsageException {
        this.config = config;
        this.options = options;
        dir = config.storage().dataDir();
        tls = config.security().openTls();
        dialer = RelayDialer.ifEnabled(tls.peer(), PeerTimeouts.of(config.timing().election()));
        addresses = new ListenAddresses(config, tls);
        survey = new RepairSurvey(dialer);
        waiting = new WaitingMember(addresses, dialer);
        try {
            source = new SourceDialer(config.follow(), config.openSourceTls(), () -> RealDisk.open(config.storage().dataDirAsGiven()));
        } catch (UsageException e) {
            report(config.cluster(), e);
            throw e;
        }
    }

    public StartSettings settings() {
        return new StartSettings(config.cluster(), dir, config.listeners().peers().getFirst().url(), config.follow().urls(),
                options.forcesNewCluster);
    }

    /// See [ProtectionRules#check]. Only the first call can ask the source. Thread-safe.
    public synchronized void requireProtection(@Nullable FollowState stored) throws UsageException {
        new ProtectionRules(config, this::isCertificateAskedFor).check(stored);
    }

    private boolean isCertificateAskedFor() throws UsageException {
        if (isCertificateAskedFor == null) {
            boolean isAsked = false;
            for (String url : config.follow().urls()) {
                Address address = Address.parse("--follow", url);
                isAsked = isAsked || (address.isSecure() && CertificateProbe.isAskedBy(address.host(), address.port()));
            }
            isCertificateAskedFor = isAsked;
        }
        return isCertificateAskedFor;
    }

    @Override
    public Surroundings surroundings() {
        boolean mayBeMisplaced = options.hasDefaultDirectory && config.cluster().named() != null && !RealDisk.exists(dir);
        Path misplaced = OldDirectories.MISPLACED.stream().map(name -> Path.of(name).toAbsolutePath())
                .filter(other -> mayBeMisplaced && RealDisk.exists(other.resolve("identity"))).findFirst().orElse(null);
        return new Surroundings(misplaced, new ForcedCluster(dir, config.backup()).hasUnfinishedSwap(),
                EtcdDataDir.describe(dir, options.walDir, restoreOptions()));
    }

    /// The options with which `raftd restore` creates this member.
    private EtcdDataDir.RestoreOptions restoreOptions() {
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

    @Override
    public @Nullable Disk existingDirectory() {
        return RealDisk.exists(dir) ? RealDisk.openReadOnly(dir) : null;
    }

    @Override
    public List<String> subdirectories() {
        return RealDisk.names(dir).stream().filter(name -> RealDisk.isDirectory(dir.resolve(name)))
                .sorted(Comparator.comparingLong((String name) -> RealDisk.modifiedMillis(dir.resolve(name))).reversed()).toList();
    }

    @Override
    public Disk directory() throws UsageException {
        Disk disk = RealDisk.open(dir);
        addresses.selfSign(disk);
        return disk;
    }

    @Override
    public void requireUsablePorts() throws UsageException, UnavailableException {
        Disk root = existingDirectory();
        // only the data shows whether a copy has been promoted
        if (root == null || !DataDirRewrite.hasData(root)) {
            requireProtection(null);
        }
        addresses.requireUsable();
        Optional.ofNullable(config.recording().directory()).ifPresent(RealDisk::open);
    }

    @Override
    public List<PeerAnswer<String, MembersResponse>> members(StartPlan.AskMembers question) throws InterruptedException {
        if (!question.isFirstEnough()) {
            // twice that time also covers slow name servers
            int patientMillis = dialer.timeouts().patientMillis();
            return FanOut.ask(question.urls(), Duration.ofMillis(2L * patientMillis),
                    url -> ClusterClient.members(dialer, url, dialer.timeouts().connectMillis(), patientMillis));
        }
        List<PeerAnswer<String, MembersResponse>> failures = new ArrayList<>();
        for (String url : question.urls()) {
            try {
                return List.of(new PeerAnswer<>(url, ClusterClient.members(dialer, url, dialer.timeouts().callMillis()), null));
            } catch (IOException e) {
                failures.add(new PeerAnswer<>(url, null, e));
            }
        }
        return List.copyOf(failures);
    }

    @Override
    public Map<String, PeerState> states(List<String> urls, long id) throws InterruptedException {
        return survey.ask(urls, id);
    }

    @Override
    public Occupant occupant(String peerUrl) {
        Occupant found = OccupantProbe.ask(dialer, peerUrl);
        if (found.presence() == Occupant.Presence.MEMBER) {
            witnesses.add(peerUrl);
        }
        return found;
    }

    @Override
    public @Nullable CallingMember listen(long millis) throws UsageException, UnavailableException {
        CallingMember caller = waiting.listen(millis);
        if (caller != null) {
            witnesses.add(caller.url());
        }
        return caller;
    }

    @Override
    public ArchiveFinding archive() throws InterruptedException {
        return waiting.advisor().archive(PAUSE);
    }

    @Override
    public ArchiveFinding archiveOnce() throws InterruptedException {
        ArchiveSettings backup = config.backup();
        return backup == null ? new ArchiveFinding.Absent() : BackgroundProbe.once(backup.target());
    }

    @Override
    public Quiet quiet() {
        return waiting.quiet();
    }

    @Override
    public RepairAnswer askLeader(StartPlan.Replace ask) {
        try {
            return RepairClient.ask(dialer, ask.leaderUrl(), ask.request(), dialer.timeouts().responseMillis());
        } catch (IOException e) {
            return RepairAnswer.waiting("the leader at " + ask.leaderUrl() + " does not answer: " + e.getMessage());
        }
    }

    @Override
    public void forceNewCluster(boolean hasBegun) throws UsageException, RecoveryException {
        if (hasBegun) {
            new ForcedCluster(dir, config.backup()).finish();
        } else {
            // an invalid setting must fail before the cluster is replaced
            addresses.requireCertificates();
            new ForcedCluster(dir, config.backup()).make();
        }
    }

    @Override
    public void importSource(StartPlan.Import plan, @Nullable RepairStart repair) throws UnavailableException, RecoveryException {
        if (repair != null) {
            waiting.importing("connecting to the source", repair);
        }
        new SourceImport(config, source, detail -> waiting.importing(detail, repair)).run(plan.id(), plan.peerUrl());
    }

    @Override
    public void publish(StartPlan.Wait wait, RepairStart repair) throws UsageException, UnavailableException {
        waiting.waits(wait, repair, survey.failures());
    }

    @Override
    public void publish(StartPlan.WaitToFound wait) throws UsageException, UnavailableException {
        waiting.waits(wait);
    }

    /// Serves the ports of a removed member until the process is stopped. Call it when the member has closed them and its directory.
    public void waitAfterRemoval() throws UsageException, UnavailableException {
        new WaitingMember(addresses, dialer).removed();
    }

    @Override
    public void closePorts() {
        waiting.close();
    }

    @Override
    public void pause() throws InterruptedException {
        Thread.sleep(PAUSE);
    }

    /// Ports that are in use suggest that the member runs in another process, whose lock this one may have no permission to check.
    @Override
    public void report(ClusterConfig cluster, Exception cause) {
        try {
            addresses.requireUsable();
        } catch (UsageException | UnavailableException e) {
            if (isPortInUse(e) && !isPortInUse(cause)) {
                return;
            }
        }
        exitOf(cluster, knownId(cluster)).reportStartFailure(cause);
    }

    /// The others ignore the notice of an unknown id. A member that was added or repaired has another id than its settings give.
    private long knownId(ClusterConfig cluster) {
        String ownUrl = Objects.requireNonNullElse(cluster.ownUrl(), settings().listenUrl());
        PeerTimeouts timeouts = dialer.timeouts();
        try {
            List<Member> members = FanOut
                    .ask(noticeUrls(cluster), Duration.ofMillis(timeouts.callMillis()),
                            url -> ClusterClient.members(dialer, url, timeouts.connectMillis(), timeouts.callMillis()))
                    .stream().flatMap(answer -> Stream.ofNullable(answer.value())).flatMap(list -> list.members().stream()).toList();
            return Stream.concat(members.stream().filter(member -> member.id() == cluster.id()),
                    members.stream().filter(member -> member.peerUrl().equals(ownUrl))).mapToLong(Member::id).findFirst()
                    .orElse(cluster.id());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return cluster.id();
        }
    }

    private List<String> noticeUrls(ClusterConfig cluster) {
        return Stream.of(cluster.otherPeerUrls(), cluster.otherListedUrls(), witnesses).flatMap(Collection::stream).distinct().toList();
    }

    private static boolean isPortInUse(Exception failure) {
        return ExitReason.of(failure).code().equals("address_in_use");
    }

    public ProcessExit exitOf(ClusterConfig cluster) {
        return exitOf(cluster, cluster.id());
    }

    private ProcessExit exitOf(ClusterConfig cluster, long id) {
        return new ProcessExit(id, dir, config.process().removedStatus(), noticeUrls(cluster), dialer);
    }
}
