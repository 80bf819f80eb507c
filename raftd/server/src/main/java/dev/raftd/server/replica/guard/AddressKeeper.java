package dev.raftd.server.replica.guard;

import dev.raftd.MemberIds;
import dev.raftd.api.Alarm;
import dev.raftd.condition.AlarmText;
import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.condition.MemberCondition;
import dev.raftd.raft.Storage;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.task.Task;
import dev.raftd.server.lifecycle.incarnation.Occupant;
import dev.raftd.server.lifecycle.incarnation.Occupant.Standing;
import dev.raftd.server.lifecycle.incarnation.OwnAddress;
import dev.raftd.server.lifecycle.incarnation.SenderRules;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.store.log.AddressFiles;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.members.MemberChange;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out that this member has moved, and completes a move that an operator has confirmed.
///
///     the settings differ from the store ── the stored URL leads here ──> nothing to do
///        └── moved: an alarm; peers answer at the new URL ── confirmed: looks for the others ──> the leader stores the URL
///
/// Members never look for each other without that confirmation, because copies of all machines would become a second cluster with the
/// same id. [#task] is confined to one thread; the rest is thread-safe.
public final class AddressKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(AddressKeeper.class);
    private static final long PERIOD_MILLIS = 500;
    private static final long SEEN_ALARM_MILLIS = 60_000;

    /// The questions block.
    public interface Network extends LossClaims.Witnesses {
        Occupant occupant(String url);

        /// The last committed entry that the member at the URL has seen this one acknowledge; 0 unless it leads, and -1 without an answer.
        long acknowledgedIndex(String url);

        /// The members that are answered at another URL than their stored one.
        Map<Long, String> detours();

        void detour(long member, String url);

        default Map<String, Occupant> occupants(List<String> urls) {
            return urls.stream().collect(Collectors.toMap(url -> url, this::occupant));
        }

        /// Decides about a sender, and where it is answered from now on.
        default SenderRules.Verdict admit(SenderRules rules) {
            SenderRules.Verdict verdict = rules.verdict(occupants(rules.urlsToAsk()));
            rules.urlAfter(verdict).ifPresent(url -> detour(rules.id(), url));
            return verdict;
        }
    }

    /// @param key        the value of `--id`, or else of `--name`
    /// @param listedUrls the peer URLs in the settings
    public record Place(OwnAddress address, String key, List<String> listedUrls, AddressFiles files, long startId) {}

    private final Replica replica;
    private final Storage log;
    private final Place place;
    private final Supplier<Network> network;
    private final OwnAddress own;
    private final AddressFiles files;
    private final LossClaims claims;
    /// When a clone last showed itself.
    private volatile long seenTick;
    private boolean hasWarnedOfListener;
    private AddressFiles.@Nullable Note note;
    private boolean isUnsaved;

    /// The replica may still be under construction.
    public AddressKeeper(Replica replica, CrashRecovery.Recovered stored, Place place, Supplier<Network> network) {
        this.replica = replica;
        log = stored.log();
        this.place = place;
        this.network = network;
        own = place.address;
        files = place.files;
        note = files.note();
        claims = new LossClaims(replica, stored, files.root().path(""), network);
    }

    public LossClaims claims() {
        return claims;
    }

    public OwnAddress address() {
        return own;
    }

    public Task task() {
        return Task.of("the check of the peer URL", "address", 0, PERIOD_MILLIS, this::run);
    }

    private void run() {
        if ((replica.tick() - seenTick) * replica.config().timing().tickMillis() > SEEN_ALARM_MILLIS) {
            conditions().clear(Effects.CLONE_SEEN);
        }
        claims.endIfQuiet();
        SortedMap<Long, String> others = new TreeMap<>();
        replica.view().store().members().forEach((id, member) -> others.put(id, member.peerUrl()));
        String stored = others.remove(self());
        if (conditions().any(Effects::isWithdrawn)) {
            own.checked(Standing.WITHDRAWN);
            return;
        }
        if (own.standing("") == Standing.WITHDRAWN) {
            own.checked(Standing.UNCHECKED);
        }
        if (stored == null || !replica.recovered().isDone()) {
            return;
        }
        boolean wasDirect = own.listensOn(stored) || (note != null && note.wasDirect() && note.storedUrl().equals(stored));
        AddressFiles.Note now = new AddressFiles.Note(place.key, stored, actualUrl(stored, wasDirect, others), wasDirect,
                !others.isEmpty());
        boolean isNews = !now.equals(note);
        save(now, isNews);
        if (!now.hasMoved() || !now.hasPeers()) {
            conditions().clear(Effects.MOVED);
            conditions().clear(Effects.MOVE_CONFIRMED);
        }
        if (now.hasMoved()) {
            moved(now, isNews, others);
        } else if (files.endMove()) {
            LOG.info("the confirmed move ends, because the settings agree with the stored peer URL, {}", stored);
        }
        if (replica.view().leads()) {
            network.get().detours().forEach(this::storeIfConfirmed);
        }
    }

    /// The member no longer listens on its stored URL, but its list still has that.
    private void listenerChanged(String stored, Map<Long, String> others) {
        if (!hasWarnedOfListener) {
            hasWarnedOfListener = true;
            LOG.warn("the address on which this member listens differs from its stored peer URL, {}; if it has moved, put its new URL "
                    + "into the list of members, and restart it", stored);
        }
        if (files.confirmedMove() != null
                || (replica.leader() == 0 && others.entrySet().stream().noneMatch(other -> isAt(other.getKey(), other.getValue())))) {
            own.trustListener();
        }
    }

    private String actualUrl(String stored, boolean wasDirect, Map<Long, String> others) {
        if (!own.isAt(stored) && (wasDirect || !own.announced(stored).equals(stored))) {
            if (network.get().occupant(stored).startId() == place.startId) {
                own.reachedAt(stored);
            } else if (own.announced(stored).equals(stored)) {
                listenerChanged(stored, others);
            }
        }
        return own.announced(stored);
    }

    private void moved(AddressFiles.Note now, boolean isNews, Map<Long, String> others) {
        List<String> confirmedUrls = files.confirmedMove();
        MemberCondition moved = new MemberCondition.Moved(now.storedUrl(), now.actualUrl(), files.root().path(""), confirmedUrls != null);
        if (now.hasPeers()) {
            // until the move is confirmed, this member leads last, because followers forward requests to the leader's stored URL
            conditions().raise(moved);
            conditions().clear(confirmedUrls == null ? Effects.MOVE_CONFIRMED : Effects.MOVED);
        } else if (isNews) {
            Alarm alarm = Objects.requireNonNull(AlarmText.alarm(self(), moved));
            LOG.warn("{}; before you add members, {}", alarm.detail(), alarm.next());
        }

        if (own.standing(now.storedUrl()) != Standing.CONFIRMED) {
            own.checked(checkLog(now, others, confirmedUrls != null));
        }
        if (confirmedUrls != null && replica.view().leads()) {
            storeIfConfirmed(self(), now.actualUrl());
        }
        if (confirmedUrls != null) {
            Stream.concat(confirmedUrls.stream(), place.listedUrls.stream()).distinct().forEach(url -> lookForPeer(url, others));
        }
    }

    /// A copy of the directory looks like a move while the member is down, but the leader may know that it lacks entries.
    private Standing checkLog(AddressFiles.Note now, Map<Long, String> others, boolean isConfirmed) {
        long acknowledged = others.values().stream().mapToLong(network.get()::acknowledgedIndex).max().orElse(0);
        if (acknowledged > log.lastIndex()) {
            haltAsDuplicate(MemberIds.member(self()) + " has acknowledged entry " + acknowledged + " at " + now.storedUrl()
                    + ", but this log ends at " + log.lastIndex());
            return Standing.UNCHECKED;
        }
        if (isConfirmed) {
            return Standing.CONFIRMED;
        }
        return acknowledged < 0 ? own.standing(now.storedUrl()) : Standing.MOVED;
    }

    private void lookForPeer(String url, Map<Long, String> others) {
        Occupant found = network.get().occupant(url);
        String stored = others.get(found.id());
        if (stored != null && found.is(clusterId(), found.id()) && !network.get().detours().containsValue(url)
                && !isAt(found.id(), stored)) {
            network.get().detour(found.id(), url);
        }
    }

    /// The next round repeats a change that is refused because another is in progress.
    private void storeIfConfirmed(long member, String url) {
        Occupant found = network.get().occupant(url);
        if (found.is(clusterId(), member) && found.standing() == Standing.CONFIRMED) {
            replica.requests().change(new MemberChange.UpdatePeerUrl(member, url, true), false, _ -> {});
        }
    }

    /// Tries again until the note is durable, because a member with a repaired id cannot start at another URL without it. Each attempt
    /// writes a new file, so no failed sync is repeated.
    private void save(AddressFiles.Note now, boolean isNews) {
        note = now;
        isUnsaved |= isNews;
        try {
            if (isUnsaved) {
                files.write(now);
                isUnsaved = false;
            }
        } catch (StorageException e) {
            if (isNews && e.code() != StorageException.StorageFault.NO_SPACE) {
                LOG.warn("{}", e.getMessage());
            }
        }
    }

    /// Ends this process, because it runs on a copy of the member's directory.
    public void haltAsDuplicate(String evidence) {
        StorageException reason;
        try {
            synchronized (this) {
                reason = files.markDuplicate(evidence);
            }
        } catch (StorageException e) {
            reason = e;
        }
        replica.fatal().halt(reason);
    }

    /// A second process of a member was refused.
    public void duplicateSeen(long member, String detail) {
        seenTick = replica.tick();
        conditions().raise(new MemberCondition.CloneSeen(member, detail));
    }

    private boolean isAt(long member, String url) {
        return network.get().occupant(url).is(clusterId(), member);
    }

    private long self() {
        return replica.config().self().id();
    }

    private String clusterId() {
        return replica.config().self().clusterId();
    }

    private Conditions conditions() {
        return replica.conditions();
    }
}
