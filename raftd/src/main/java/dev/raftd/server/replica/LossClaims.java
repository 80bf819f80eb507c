package dev.raftd.server.replica;

import dev.raftd.condition.Effects;
import dev.raftd.condition.MemberCondition;
import dev.raftd.quorum.MajorityConfig;
import dev.raftd.raft.Storage;
import dev.raftd.server.incarnation.Incarnation;
import dev.raftd.server.kv.MemberInfo;
import dev.raftd.server.kv.StoreState;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.membership.MemberView;
import dev.raftd.server.repair.PeerState;
import dev.raftd.server.reply.Result;
import dev.raftd.server.storage.Recovery;
import dev.raftd.server.storage.StorageException;
import dev.raftd.server.storage.Verdicts;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Decides what follows if a peer claims that this member has lost data. Thread-safe.
///
/// A member that has served writes on its present data did so with a majority, which a lone witness must not stop. Both then have writes
/// that the other lacks, so they keep running apart, and an operator chooses. Any other member stops.
@NullMarked
public final class LossClaims {
    /// A peer repeats its handshake at least once a second.
    private static final long QUIET_MILLIS = 10_000;

    /// What the witness knows about this member.
    public enum Claim {
        OTHER_DIRECTORY,
        LATER_START,
        REMOVAL
    }

    /// Whether this member has served writes on the data that a claim disputes.
    private enum Writes {
        SOME,
        NONE,
        /// The log has entries that are not applied yet.
        UNKNOWN
    }

    /// What a linearizable read says about this member.
    private enum Membership {
        MEMBER,
        REMOVED,
        READING,
        READ_FAILED
    }

    public interface Witnesses {
        /// What a peer, or this member itself, knows about a member; null without an answer. Blocks.
        @Nullable
        PeerState knowledge(long peer, long about);
    }

    private final Replica replica;
    private final Storage log;
    private final Verdicts verdicts;
    private final String dataDir;
    private final Supplier<? extends Witnesses> witnesses;
    private final long lastIndexAtStart;
    private final CompletableFuture<Long> revisionAtStart;
    private final Set<Long> witnessesOfRemoval = ConcurrentHashMap.newKeySet();
    /// By the witness of a removal.
    private final Map<Long, CompletableFuture<Membership>> membershipAfterClaim = new ConcurrentHashMap<>();
    /// When a second cluster last showed itself. Guarded by this, like the next field.
    private long seenTick;
    private long seenWitness;

    /// The replica may still be under construction.
    LossClaims(Replica replica, Recovery.Recovered stored, String dataDir, Supplier<? extends Witnesses> witnesses) {
        this.replica = replica;
        this.dataDir = dataDir;
        this.witnesses = witnesses;
        log = stored.log();
        verdicts = stored.verdicts();
        lastIndexAtStart = log.lastIndex();
        revisionAtStart = replica.recovered().thenApply(_ -> replica.revision());
    }

    public long lastIndexAtStart() {
        return lastIndexAtStart;
    }

    /// The last committed entry that the leader has seen acknowledged by other runs on the sender's directory; 0 if none is known. Blocks.
    public long acknowledgedBefore(long member, Incarnation sender) {
        long leader = replica.leader();
        PeerState state = leader == 0 || leader == member ? null : witnesses.get().knowledge(leader, member);
        if (state == null) {
            return 0;
        }
        // once the leader has accepted the sender, the index includes the sender's own acknowledgements
        Incarnation known = state.known();
        return known != null && known.directoryId() == sender.directoryId() && !known.equals(sender) ? state.acknowledgedIndex() : 0;
    }

    /// Whether this member must stop, because a configured peer has rejected its handshake. If not, the peer repeats its claim. Blocks.
    public boolean mustStop(long witness, Claim claim) {
        if (claim == Claim.REMOVAL) {
            if (!revisionAtStart.isDone()) {
                return false;
            }
            witnessesOfRemoval.add(witness);
            if (!isAbsentVoter(witness) || !canHaveMajority()) {
                return acceptsRemoval(witness);
            }
        }
        Writes writes = writes(witness, claim);
        if (writes != Writes.SOME) {
            return writes == Writes.NONE;
        }
        if (followsSameLeader(witness)) {
            return true;
        }
        if (claim == Claim.LATER_START) {
            remember(witness);
        }
        secondClusterSeen(witness);
        return false;
    }

    /// Any member of this member's own cluster may report its removal. But if a linearizable read, begun after the claim, still finds this
    /// member, then the removal belongs to a history that was rolled back.
    private boolean acceptsRemoval(long witness) {
        long leader = replica.leader();
        if (replica.conditions().has(Effects.REMOVED) || leader == witness || writes(witness, Claim.LATER_START) == Writes.NONE) {
            return true;
        }
        if (!verdicts.isDisputedBy(witness)) {
            switch (membershipAfterClaim.computeIfAbsent(witness, _ -> readMembership()).getNow(Membership.READING)) {
                case MEMBER -> remember(witness);
                case REMOVED -> {
                    return true;
                }
                case READING -> {
                    return leader == 0 && !canHaveMajority();
                }
                case READ_FAILED -> {
                    // the next claim reads again; no leader talks to a member that was really removed
                    membershipAfterClaim.remove(witness);
                    return leader == 0 || !replica.processor.isActive(leader);
                }
            }
        }
        secondClusterSeen(witness);
        return false;
    }

    private CompletableFuture<Membership> readMembership() {
        CompletableFuture<Membership> membership = new CompletableFuture<>();
        replica.requests().read(false, result -> {
            try (StoreView view = result instanceof Result.Ok<StoreView>(StoreView read) ? read : null) {
                membership.complete(view == null
                        ? Membership.READ_FAILED
                        : view.membership().members().containsKey(self()) ? Membership.MEMBER : Membership.REMOVED);
            }
        });
        return membership;
    }

    /// A handshake has made the claim. Any client could send that, so it never stops a member that has served writes.
    ///
    /// @return whether the sender should learn that two clusters exist
    public boolean disputes(long sender, Claim claim) {
        StoreState store = replica.view().store();
        if (!store.members().containsKey(self()) || store.wasRemoved(sender)) {
            return false;
        }
        Writes writes = writes(sender, claim);
        // a member of the configuration is dialed, and its rejection stops this member
        boolean isStranger = claim == Claim.OTHER_DIRECTORY && !store.members().containsKey(sender) && replica.recovered().isDone();
        if (isStranger && writes == Writes.NONE && store.members().size() == 1) {
            foundedTwice(sender);
        } else if (writes == Writes.SOME || (isStranger && writes == Writes.NONE)) {
            secondClusterSeen(sender);
        }
        return writes == Writes.SOME;
    }

    private Writes writes(long witness, Claim claim) {
        boolean isReplayed = revisionAtStart.isDone();
        StoreState store = replica.view().store();
        boolean hasWritten = isReplayed && store.revision() > revisionAtStart.join() && store.appliedIndex() > lastIndexAtStart;
        if (claim == Claim.LATER_START) {
            // the data has no mark where the lost start branched off, so only the writes of this process count
            return hasWritten || verdicts.isDisputedBy(witness) ? Writes.SOME : Writes.NONE;
        }
        // a restored store begins with a snapshot that has data, but before its first leader it has applied no entry and has no client URL
        boolean hasOwnData = log.firstIndex() == 1 || store.appliedIndex() >= log.firstIndex()
                || store.members().values().stream().anyMatch(member -> member.clientUrls() != null);
        if (hasWritten || (hasOwnData && !store.isUnused())) {
            return Writes.SOME;
        }
        boolean hasSeenElection = log.initialState().hardState().term() > 1;
        return hasSeenElection && log.lastIndex() > store.appliedIndex() ? Writes.UNKNOWN : Writes.NONE;
    }

    /// Whether a voter has never run in this member's cluster.
    private boolean isAbsentVoter(long peer) {
        MemberView view = replica.view();
        MemberInfo member = view.store().members().get(peer);
        return !replica.conditions().has(Effects.REMOVED) && member != null && member.clientUrls() == null && view.isVoter(peer);
    }

    /// Whether a majority remains without the witnesses of a removal. If not, they only seem absent, because this data is an early copy.
    private boolean canHaveMajority() {
        List<Long> voters = replica.view().conf().voters();
        return voters.stream().filter(voter -> !witnessesOfRemoval.contains(voter)).count() >= MajorityConfig.quorum(voters.size());
    }

    /// If so, the witness belongs to this member's own majority. Both sides are asked, because a paused witness remembers its old leader.
    private boolean followsSameLeader(long witness) {
        long leader = replica.leader();
        PeerState ofLeader = leader == 0 ? null : witnesses.get().knowledge(leader, witness);
        PeerState ofWitness = ofLeader == null || ofLeader.acknowledgedIndex() == 0 ? null : witnesses.get().knowledge(witness, self());
        return ofWitness != null && ofWitness.members().stream().anyMatch(member -> member.leader() && member.id() == leader);
    }

    private void remember(long witness) {
        try {
            if (!verdicts.isDisputedBy(witness)) {
                verdicts.storeDispute(witness);
            }
        } catch (StorageException e) {
            // on a full disk, the next claim tries again
            if (e.code() != StorageException.StorageFault.NO_SPACE) {
                replica.fatal.halt(e);
            }
        }
    }

    /// A peer has other data under this cluster's id.
    public synchronized void secondClusterSeen(long witness) {
        seenTick = replica.processor.tick();
        // with several witnesses, the alarm keeps its text
        seenWitness = seenWitness == 0 ? witness : seenWitness;
        replica.conditions().raise(new MemberCondition.SecondCluster(seenWitness));
        replica.conditions().clear(Effects.FOUNDED_TWICE);
    }

    private synchronized void foundedTwice(long witness) {
        seenTick = replica.processor.tick();
        replica.conditions().raise(new MemberCondition.FoundedTwice(witness, dataDir));
    }

    /// Ends the conditions once their witnesses have stopped.
    synchronized void endIfQuiet() {
        if ((replica.processor.tick() - seenTick) * replica.config.timing().tickMillis() > QUIET_MILLIS) {
            seenWitness = 0;
            replica.conditions().clear(Effects.SECOND_CLUSTER);
            replica.conditions().clear(Effects.FOUNDED_TWICE);
        }
    }

    private long self() {
        return replica.config.self().id();
    }
}
