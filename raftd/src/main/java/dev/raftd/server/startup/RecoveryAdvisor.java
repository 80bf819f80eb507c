package dev.raftd.server.startup;

import dev.raftd.api.BackupStatus.LostRevisions;
import dev.raftd.api.Member;
import dev.raftd.api.RecoveryAdvice;
import dev.raftd.server.archive.ArchiveFinding;
import dev.raftd.server.archive.ArchiveSettings;
import dev.raftd.server.archive.BackgroundProbe;
import dev.raftd.server.recovery.DisasterRules;
import dev.raftd.server.recovery.RestoreScript;
import dev.raftd.server.recovery.Seat;
import dev.raftd.server.repair.KeptCopies;
import dev.raftd.server.repair.MemberSite;
import dev.raftd.server.repair.PeerState;
import dev.raftd.server.settings.MemberConfig;
import dev.raftd.server.storage.RealDisk;
import dev.raftd.server.transport.ClusterView;
import dev.raftd.server.transport.PeerDialer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Collects what [DisasterRules] needs from the configuration, the other members and the archive. Thread-safe.
public final class RecoveryAdvisor {
    private static final Duration ARCHIVE_TIMEOUT = Duration.ofSeconds(3);

    private final MemberConfig config;
    private final RepairSurvey survey;
    private final @Nullable BackgroundProbe probe;
    private final MemberSite site;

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
        return rules(script(running), archive(ARCHIVE_TIMEOUT)).advice(lost);
    }

    RecoveryAdvice advice(RestoreScript script, ArchiveFinding finding) {
        return rules(script, finding).advice();
    }

    private DisasterRules rules(RestoreScript script, ArchiveFinding finding) {
        ArchiveSettings archive = config.backup();
        return new DisasterRules(script, config.cluster().repair() != null, archive == null ? null : archive.target().location(), finding);
    }
}
