package dev.raftd.server.replica.guard;

import dev.raftd.condition.Effects;
import dev.raftd.condition.MemberCondition;
import dev.raftd.quorum.MajorityConfig;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.lifecycle.incarnation.Incarnation;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.replica.guard.ClaimRules.Outcome;
import dev.raftd.server.replica.guard.ClaimRules.Witness;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.CommandCodec.DecodedEntry;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.LimitCommand;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.PartingMarks;
import dev.raftd.server.store.log.PartingMarks.Mark;
import dev.raftd.server.store.log.SegmentedLog;
import dev.raftd.server.store.log.Verdicts;
import java.math.BigInteger;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Gathers the facts on which the [ClaimRules] decide, and carries out their outcome. Thread-safe.
@NullMarked
public final class LossClaims {
    /// A peer repeats its handshake at least once a second.
    private static final long QUIET_MILLIS = 10_000;
    private static final long READ_BYTES = 64 << 10;
    private static final Pattern WITNESS = Pattern.compile("member (\\d{1,20}) knows .*");

    /// What the witness knows about this member.
    public enum Claim {
        OTHER_DIRECTORY,
        LATER_START,
        REMOVAL
    }

    public interface Witnesses {
        /// What a peer, or this member itself, knows about a member; null without an answer. Blocks.
        @Nullable
        PeerState knowledge(long peer, long about);
    }

    private final Replica replica;
    private final SegmentedLog log;
    private final Verdicts verdicts;
    private final String dataDir;
    private final Supplier<? extends Witnesses> witnesses;
    private final long lastIndexAtStart;
    private final PartingMarks marks;
    /// The peers that reject this member.
    private final Set<Long> rejecting = ConcurrentHashMap.newKeySet();
    /// The marks after which a client's change was found.
    private final Set<Mark> writtenAfter = ConcurrentHashMap.newKeySet();
    /// When a second cluster last showed itself. Guarded by this, like the next field.
    private long seenTick;
    private long seenWitness;

    /// The replica may still be under construction.
    LossClaims(Replica replica, CrashRecovery.Recovered stored, String dataDir, Supplier<? extends Witnesses> witnesses) {
        this.replica = replica;
        this.dataDir = dataDir;
        this.witnesses = witnesses;
        log = stored.log();
        verdicts = stored.verdicts();
        lastIndexAtStart = log.lastIndex();
        marks = verdicts.marks();
        marks.start(new Mark(log.initialState().hardState().term(), lastIndexAtStart), lastIndexAtStart >= log.firstIndex());
        String verdict = verdicts.read(Verdicts.Kind.FOUNDED_TWICE);
        if (verdict != null) {
            Matcher witness = WITNESS.matcher(verdict);
            replica.conditions()
                    .raise(new MemberCondition.FoundedTwice(witness.matches() ? new BigInteger(witness.group(1)).longValue() : 0, dataDir));
        }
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

    /// This member has accepted a peer's handshake, so they have one history. Blocks.
    public void met(long peer) {
        rejecting.remove(peer);
        store(() -> marks.met(peer, replica::isRemoved));
    }

    /// Whether this member must stop, because a configured peer has rejected its handshake. If not, the peer repeats its claim. Blocks.
    public boolean mustStop(long witness, Claim claim) {
        rejecting.add(witness);
        boolean hasWrites = hasWrites(witness, claim);
        Outcome outcome = carryOut(witness, new ClaimRules(claim, Witness.DIALED, hasWrites, hasWrites && isDisowned(witness, claim)));
        if (outcome == Outcome.RUN_APART) {
            store(() -> marks.parted(witness));
        }
        return outcome != Outcome.RUN_APART;
    }

    /// A handshake has made the claim. Blocks.
    ///
    /// @return whether the sender should learn that two clusters exist
    public boolean disputes(long sender, Claim claim) {
        StoreState store = replica.view().store();
        if (!store.members().containsKey(self()) || store.wasRemoved(sender)) {
            return false;
        }
        boolean isStranger = !store.members().containsKey(sender) && replica.recovered().isDone();
        Witness witness = isStranger ? Witness.CALLING_STRANGER : Witness.CALLING_MEMBER;
        return carryOut(sender, new ClaimRules(claim, witness, hasWrites(sender, claim), false)) == Outcome.RUN_APART;
    }

    private Outcome carryOut(long witness, ClaimRules rules) {
        Outcome outcome = rules.outcome();
        switch (outcome) {
            case RUN_APART -> secondClusterSeen(witness);
            case REFUSE, REFUSE_AND_STOP -> foundedTwice(witness);
            case WAIT, STOP -> {}
        }
        return outcome;
    }

    /// An entry counts even if it is not known to be committed, because its leader may have acknowledged it. So does a part of the log that
    /// is gone.
    private boolean hasWrites(long witness, Claim claim) {
        Mark mark = claim == Claim.OTHER_DIRECTORY ? marks.ofDirectory() : marks.of(witness);
        if (writtenAfter.contains(mark) || findsWriteAfter(mark)) {
            writtenAfter.add(mark);
            return true;
        }
        return false;
    }

    private boolean findsWriteAfter(Mark mark) {
        long base = log.firstIndex() - 1;
        long next = Math.min(mark.index(), log.lastIndex()) + 1;
        while (next - 1 > base && log.term(next - 1) > mark.term()) {
            next--;
        }
        if (mark.precedes(log.term(base), base)) {
            return true;
        }
        List<Entry> entries = log.entriesFrom(next, READ_BYTES);
        while (entries != null && !entries.isEmpty() && entries.stream().noneMatch(LossClaims::isClientChange)) {
            entries = log.entriesFrom(entries.getLast().index() + 1, READ_BYTES);
        }
        return entries == null || !entries.isEmpty();
    }

    /// The founders' own entries have the term 1.
    private static boolean isClientChange(Entry entry) {
        if (entry.type() != EntryType.NORMAL || entry.data().length == 0) {
            return entry.type() != EntryType.NORMAL && entry.term() > 1;
        }
        return !(CommandCodec.decode(entry.data()) instanceof DecodedEntry.DecodedCommand decoded)
                || switch (decoded.proposal().command()) {
                    case Command.CheckpointLeases _,Command.Compact _ -> false;
                    case LimitCommand _,FollowCommand.CopyEvents _ -> true;
                    case Command other -> other.changesData();
                };
    }

    /// A peer that this process has met has the same history, so a removal that it reports is real.
    private boolean isDisowned(long witness, Claim claim) {
        if (claim == Claim.REMOVAL && (marks.hasMet(witness) || replica.conditions().has(Effects.REMOVED))) {
            return true;
        }
        List<Long> voters = replica.view().conf().voters();
        long remaining = voters.stream().filter(voter -> !rejecting.contains(voter)).count();
        return (replica.recovered().isDone() && remaining < MajorityConfig.quorum(voters.size())) || followsSameLeader(witness);
    }

    /// If so, the witness belongs to this member's own majority. Both sides are asked, because a paused witness remembers its old leader.
    private boolean followsSameLeader(long witness) {
        long leader = replica.leader();
        PeerState ofLeader = leader == 0 ? null : witnesses.get().knowledge(leader, witness);
        PeerState ofWitness = ofLeader == null || ofLeader.acknowledgedIndex() == 0 ? null : witnesses.get().knowledge(witness, self());
        return ofWitness != null && ofWitness.members().stream().anyMatch(member -> member.leader() && member.id() == leader);
    }

    /// On a full disk, the next handshake tries again.
    private void store(Runnable change) {
        try {
            if (!replica.conditions().any(Effects::isWithdrawn)) {
                change.run();
            }
        } catch (StorageException e) {
            if (e.code() != StorageException.StorageFault.NO_SPACE) {
                replica.fatal().halt(e);
            }
        }
    }

    /// A peer has other data under this cluster's id.
    public synchronized void secondClusterSeen(long witness) {
        seenTick = replica.tick();
        // with several witnesses, the alarm keeps its text
        seenWitness = seenWitness == 0 ? witness : seenWitness;
        replica.conditions().raise(new MemberCondition.SecondCluster(seenWitness));
    }

    private synchronized void foundedTwice(long witness) {
        if (!replica.conditions().has(Effects.FOUNDED_TWICE)) {
            replica.conditions().raise(new MemberCondition.FoundedTwice(witness, dataDir));
        }
        store(() -> {
            if (!verdicts.has(Verdicts.Kind.FOUNDED_TWICE)) {
                verdicts.store(Verdicts.Kind.FOUNDED_TWICE,
                        "member " + Long.toUnsignedString(witness) + " knows this member with another directory");
            }
        });
    }

    /// Ends the alarm about a second cluster once its witnesses have stopped.
    synchronized void endIfQuiet() {
        if ((replica.tick() - seenTick) * replica.config().timing().tickMillis() > QUIET_MILLIS) {
            seenWitness = 0;
            replica.conditions().clear(Effects.SECOND_CLUSTER);
        }
    }

    private long self() {
        return replica.config().self().id();
    }
}
