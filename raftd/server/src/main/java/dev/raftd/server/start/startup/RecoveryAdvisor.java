package dev.raftd.server.start.startup;

import dev.raftd.api.BackupStatus.LostRevisions;
import dev.raftd.api.Evidence;
import dev.raftd.api.Member;
import dev.raftd.api.RecoveryAdvice;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.archive.ArchiveFinding;
import dev.raftd.server.lifecycle.archive.ArchiveSettings;
import dev.raftd.server.lifecycle.archive.BackgroundProbe;
import dev.raftd.server.lifecycle.follow.SourceException;
import dev.raftd.server.lifecycle.follow.SourceMember;
import dev.raftd.server.lifecycle.recover.CopyLossRules;
import dev.raftd.server.lifecycle.recover.DisasterRules;
import dev.raftd.server.lifecycle.recover.RestoreScript;
import dev.raftd.server.lifecycle.recover.Seat;
import dev.raftd.server.lifecycle.repair.KeptCopies;
import dev.raftd.server.lifecycle.repair.MemberSite;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.network.transport.ClusterView;
import dev.raftd.server.network.transport.PeerDialer;
import dev.raftd.server.protocol.source.SourceDialer;
import dev.raftd.server.start.settings.MemberConfig;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.StoreState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Collects what [DisasterRules] needs from the configuration, the other members, the archive and the source. Thread-safe.
public final class RecoveryAdvisor {
    private static final Duration ARCHIVE_TIMEOUT = Duration.ofSeconds(3);
    private static final long SOURCE_TIMEOUT_SECONDS = 3;

    private final MemberConfig config;
    private final RepairSurvey survey;
    private final @Nullable BackgroundProbe probe;
    private final MemberSite site;
    private CopyLossRules.@Nullable SourceState source;
    private long sourceDueNanos = System.nanoTime();

    public RecoveryAdvisor(MemberConfig config, PeerDialer dialer) {
        this.config = config;
        survey = new RepairSurvey(dialer);
        ArchiveSettings archive = config.backup();
        probe = archive == null ? null : new BackgroundProbe(archive.target());
        Path dir = config.storage().dataDir();
        String nextCopy = KeptCopies.nextPath(RealDisk.openReadOnly(dir), path -> RealDisk.exists(Path.of(path)));
        site = new MemberSite(config.cluster().launch().key(), dir.toString(), config.cluster().launch().s3().keysFile(), nextCopy,
                "intact", null);
    }

    /// The site of this member, without its log.
    public MemberSite site(String condition) {
        return site.with(condition, null);
    }

    ArchiveFinding archive(Duration timeout) throws InterruptedException {
        return probe == null ? new ArchiveFinding.Absent() : probe.await(timeout);
    }

    /// The builder of commands for a running member. Asks the others for their paths, which can take seconds.
    private RestoreScript script(ClusterView running) throws InterruptedException {
        List<Member> members = Objects.requireNonNull(running.members()).members();
        String ownUrl = members.stream().filter(member -> member.id() == config.id()).map(Member::peerUrl).findFirst()
                .orElse(config.listeners().peers().getFirst().url());
        List<String> others = Stream.concat(members.stream().map(Member::peerUrl), config.cluster().otherPeerUrls().stream()).distinct()
                .filter(url -> !url.equals(ownUrl)).toList();
        PeerState own = new PeerState(PeerState.Phase.RUNNING, 0, members, null, 0).withSite(running.site());
        return script(ownUrl, own, survey.ask(others, config.id()));
    }

    RestoreScript script(String ownUrl, PeerState own, Map<String, PeerState> peers) {
        Map<String, PeerState> all = new TreeMap<>(peers);
        all.put(ownUrl, own);
        return new RestoreScript(config.cluster().launch(), Seat.of(config.cluster().launch(), site, all));
    }

    /// The advice of a running member.
    public RecoveryAdvice advice(ClusterView running, List<LostRevisions> lost) throws InterruptedException {
        return advice(running, lost, null, List.of());
    }

    /// @param store null if it is unknown
    public RecoveryAdvice advice(ClusterView running, List<LostRevisions> lost, @Nullable StoreState store, List<Evidence.Link> links)
            throws InterruptedException {
        List<Seat> seats = script(running).seats().stream().map(seat -> seat.withExit(links)).toList();
        return advice(rules(new RestoreScript(config.cluster().launch(), seats), archive(ARCHIVE_TIMEOUT)), lost, store);
    }

    RecoveryAdvice advice(RestoreScript script, ArchiveFinding finding) {
        return advice(rules(script, finding), List.of(), null);
    }

    private RecoveryAdvice advice(DisasterRules rules, List<LostRevisions> lost, @Nullable StoreState store) {
        FollowState follow = store == null ? null : store.follow();
        List<String> urls = config.follow().urls().isEmpty() && follow != null && follow.isReadOnly()
                ? follow.contact().urls()
                : config.follow().urls();
        RecoveryAdvice ordinary = rules.advice(lost, store == null ? null : DisasterRules.AdvisingStore.of(store));
        if (urls.isEmpty()) {
            return ordinary;
        }
        CopyLossRules.OwnStore own = store == null || follow == null ? null : new CopyLossRules.OwnStore(store.isCopy(), store.revision());
        return new CopyLossRules(rules, own).advice(ordinary, sourceState(urls));
    }

    /// A waiting member renews its advice several times a second, and each connection may cost the source a login.
    private synchronized CopyLossRules.@Nullable SourceState sourceState(List<String> urls) {
        if (System.nanoTime() - sourceDueNanos >= 0) {
            source = askAny(urls);
            sourceDueNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(SOURCE_TIMEOUT_SECONDS);
        }
        return source;
    }

    /// The first answer of a member of the source; null for none.
    private CopyLossRules.@Nullable SourceState askAny(List<String> urls) {
        ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
        try {
            return calls.invokeAny(urls.stream().<Callable<CopyLossRules.SourceState>>map(url -> () -> ask(url)).toList(),
                    SOURCE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        } finally {
            calls.shutdown();
        }
    }

    private CopyLossRules.SourceState ask(String url) throws SourceException, UsageException {
        SourceDialer dialer = new SourceDialer(config.follow(), config.openSourceTls(),
                () -> RealDisk.openReadOnly(config.storage().dataDir()));
        try (SourceMember member = dialer.connect(url, 0)) {
            return new CopyLossRules.SourceState(member.revision(), ImportRules.isFenced(member.refresh().corruptIds(), member.voters()));
        }
    }

    private DisasterRules rules(RestoreScript script, ArchiveFinding finding) {
        ArchiveSettings archive = config.backup();
        return new DisasterRules(script, config.cluster().repair() != null, archive == null ? null : archive.target().location(), finding);
    }
}
