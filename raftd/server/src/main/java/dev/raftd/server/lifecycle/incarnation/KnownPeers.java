package dev.raftd.server.lifecycle.incarnation;

import dev.raftd.server.lifecycle.incarnation.Incarnation.Loss;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The latest known incarnation of each other member.
///
///     stored = (member id 8, directory id 8, start count 8, start id 8)*, big-endian
public final class KnownPeers {
    /// The result of checking another member's handshake.
    public enum HandshakeVerdict {
        /// No data loss is known.
        ACCEPTED,
        /// The sender uses a different data directory than before.
        SENDER_DATA_MISSING,
        /// The sender's data directory is an older copy.
        SENDER_DATA_ROLLED_BACK,
        /// This member uses a different data directory than the one the sender remembers.
        OWN_DATA_MISSING,
        /// This member's data directory is an older copy of the one the sender remembers.
        OWN_DATA_ROLLED_BACK,
        /// The member table is full.
        TOO_MANY
    }

    /// Maximum number of members in the table, more than any cluster has.
    public static final int MEMBERS_MAX = 255;
    /// Maximum size of the encoded table.
    public static final int BYTES_MAX = MEMBERS_MAX * 32;
    private static final int ENTRY_BYTES = BYTES_MAX / MEMBERS_MAX;

    private final IncarnationHistory self;
    private final Consumer<byte[]> persist;
    /// An immutable map, replaced after the new one is durable.
    private volatile Map<Long, Incarnation> incarnations;

    /// @param self    this member's history
    /// @param stored  the bytes last passed to `persist`, possibly by an earlier process; initially empty
    /// @param persist stores the bytes durably before it returns
    public KnownPeers(IncarnationHistory self, byte[] stored, Consumer<byte[]> persist) {
        this.self = self;
        this.persist = persist;
        incarnations = decode(stored);
    }

    public IncarnationHistory self() {
        return self;
    }

    /// The known incarnation of a member, which this member sends in its handshake.
    public @Nullable Incarnation of(long member) {
        return incarnations.get(member);
    }

    /// The ids of the known data directories, including this member's.
    public Set<Long> directoryIds() {
        return Stream.concat(Stream.of(self.current()), incarnations.values().stream()).map(Incarnation::directoryId)
                .collect(Collectors.toUnmodifiableSet());
    }

    /// The same ids as [#directoryIdsIn], by member.
    public static Map<Long, Long> directoriesIn(byte[] stored) {
        return decode(stored).entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, peer -> peer.getValue().directoryId()));
    }

    /// The ids of the other members' data directories in a stored table.
    public static Set<Long> directoryIdsIn(byte[] stored) {
        return Set.copyOf(directoriesIn(stored).values());
    }

    /// Decides whether to accept a sender's messages. If both sides seem to have lost data, this member reports its own loss, because what
    /// it knows about the sender may be outdated.
    ///
    /// @param selfAsSeen this member's incarnation as known to the sender, null if none
    public HandshakeVerdict check(long sender, IncarnationHistory history, @Nullable Incarnation selfAsSeen) {
        return check(self, incarnations.get(sender), history, selfAsSeen);
    }

    static HandshakeVerdict check(IncarnationHistory self, @Nullable Incarnation seen, IncarnationHistory sender,
            @Nullable Incarnation selfAsSeen) {
        Loss ownLoss = selfAsSeen == null ? Loss.NOTHING : self.lossSince(selfAsSeen);
        Loss senderLoss = seen == null ? Loss.NOTHING : sender.lossSince(seen);
        return switch (ownLoss) {
            case ALL -> HandshakeVerdict.OWN_DATA_MISSING;
            case NEWEST -> HandshakeVerdict.OWN_DATA_ROLLED_BACK;
            case NOTHING -> switch (senderLoss) {
                case ALL -> HandshakeVerdict.SENDER_DATA_MISSING;
                case NEWEST -> HandshakeVerdict.SENDER_DATA_ROLLED_BACK;
                case NOTHING -> HandshakeVerdict.ACCEPTED;
            };
        };
    }

    /// Senders outside the configuration may fill only half of the table, so that they cannot lock members out.
    public boolean hasRoomForGuest(long sender) {
        return incarnations.size() < MEMBERS_MAX / 2 || incarnations.containsKey(sender);
    }

    /// Whether this incarnation is already stored, so that no write is needed.
    public boolean isStored(long sender, Incarnation incarnation) {
        return incarnation.equals(incarnations.get(sender));
    }

    /// Checks the handshake again, because another handshake may have completed meanwhile, and stores an accepted sender.
    /// Blocks on disk IO.
    ///
    /// @param removed members to remove from the table
    public synchronized HandshakeVerdict checkAndStore(long sender, IncarnationHistory history, @Nullable Incarnation selfAsSeen,
            LongPredicate removed) {
        HandshakeVerdict verdict = check(sender, history, selfAsSeen);
        if (verdict != HandshakeVerdict.ACCEPTED || isStored(sender, history.current())) {
            return verdict;
        }
        TreeMap<Long, Incarnation> next = new TreeMap<>(incarnations);
        next.keySet().removeIf(removed::test);
        next.put(sender, history.current());
        if (next.size() > MEMBERS_MAX) {
            return HandshakeVerdict.TOO_MANY;
        }
        persist.accept(encode(next));
        incarnations = Collections.unmodifiableMap(next);
        return HandshakeVerdict.ACCEPTED;
    }

    private static byte[] encode(Map<Long, Incarnation> incarnations) {
        ByteBuffer out = ByteBuffer.allocate(incarnations.size() * ENTRY_BYTES);
        incarnations.forEach((id, incarnation) -> out.putLong(id).putLong(incarnation.directoryId()).putLong(incarnation.startCount())
                .putLong(incarnation.startId()));
        return out.array();
    }

    private static Map<Long, Incarnation> decode(byte[] stored) {
        if (stored.length % ENTRY_BYTES != 0) {
            throw new IllegalArgumentException("invalid table of incarnations with " + stored.length + " bytes");
        }
        TreeMap<Long, Incarnation> incarnations = new TreeMap<>();
        for (ByteBuffer in = ByteBuffer.wrap(stored); in.hasRemaining();) {
            incarnations.put(in.getLong(), new Incarnation(in.getLong(), in.getLong(), in.getLong()));
        }
        return Collections.unmodifiableMap(incarnations);
    }
}
