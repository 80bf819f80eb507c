package dev.raftd.server.network.transport;

import dev.raftd.MemberIds;
import dev.raftd.server.lifecycle.incarnation.KnownPeers;
import dev.raftd.server.lifecycle.incarnation.KnownPeers.HandshakeVerdict;
import dev.raftd.server.lifecycle.incarnation.SenderRules;
import dev.raftd.server.network.transport.Handshake.HandshakeRefusal;
import dev.raftd.server.replica.guard.LossClaims.Claim;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Decides whether this member accepts a handshake, for the peer port and for the simulations. Thread-safe.
///
/// @param directory guarded by itself
/// @param addresses decides where a sender runs
/// @param hasStream whether a stream of messages from a peer is open
/// @param guests    receives the id and the URL of each accepted sender
@NullMarked
record SenderAdmission(TransportConfig config, KnownPeers known, ClusterView view, PeerDirectory directory,
        Function<SenderRules, SenderRules.Verdict> addresses, LongPredicate hasStream, BiConsumer<Long, String> guests) {
    /// Returns null if the sender is accepted; its incarnation is then durable. Blocks on the disk and on other members.
    ///
    /// @param host the authority of the URL that the sender has dialed
    @Nullable
    HandshakeRefusal admit(Handshake h, PeerUrls peers, String host) {
        HandshakeVerdict verdict = known.check(h.from(), h.history(), h.known());
        if (h.clusterId().equals(config.clusterId()) && h.to() == config.id()) {
            noteOwnUrl(peers.ownUrl(), host);
            if (isSecondCluster(h.from(), verdict)) {
                return new HandshakeRefusal(PeerRejection.SECOND_CLUSTER,
                        MemberIds.member(h.from()) + " and " + MemberIds.member(h.to()) + " have different data under one cluster id");
            }
        }
        HandshakeRefusal refusal = h.refusal(config, peers, view, known);
        if (refusal == null && verdict == HandshakeVerdict.ACCEPTED) {
            refusal = checkAddress(h);
        }
        boolean isStored = known.isStored(h.from(), h.incarnation());
        if (refusal == null && verdict == HandshakeVerdict.ACCEPTED && !isStored) {
            refusal = checkLog(h);
        }
        if (refusal == null && (verdict != HandshakeVerdict.ACCEPTED || !isStored)) {
            refusal = checkAndStore(h);
        }
        if (refusal == null) {
            view.met(h.from());
            guests.accept(h.from(), h.url());
        }
        return refusal;
    }

    private boolean isSecondCluster(long sender, HandshakeVerdict verdict) {
        return switch (verdict) {
            case OWN_DATA_MISSING -> view.disputes(sender, Claim.OTHER_DIRECTORY);
            case OWN_DATA_ROLLED_BACK -> view.disputes(sender, Claim.LATER_START);
            case ACCEPTED, SENDER_DATA_MISSING, SENDER_DATA_ROLLED_BACK, TOO_MANY -> false;
        };
    }

    private void noteOwnUrl(String storedUrl, String host) {
        Predicate<String> isDialed = url -> Stream.ofNullable(PeerUrl.parse(url)).map(PeerUrl::authority).anyMatch(host::equals);
        String announcedUrl = view.address().announced(storedUrl);
        if (!announcedUrl.equals(storedUrl) && isDialed.test(storedUrl) && !isDialed.test(announcedUrl)) {
            view.address().reachedAt(storedUrl);
        }
    }

    /// Keeps a second process of a member from being stored as its successor.
    private @Nullable HandshakeRefusal checkAddress(Handshake h) {
        String announced = view.mayMove(h.from()) ? h.url() : "";
        SenderRules.Urls urls;
        synchronized (directory) {
            urls = directory.urlsOf(h.from(), announced);
        }
        if (urls == null) {
            return null;
        }
        SenderRules rules = new SenderRules(h.clusterId(), h.from(), h.incarnation(), known.of(h.from()), hasStream.test(h.from()), urls);
        String place = MemberIds.member(h.from()) + " at " + urls.current();
        return switch (rules.needsOccupants() ? addresses.apply(rules) : SenderRules.Verdict.AT_STORED_URL) {
            case AT_STORED_URL, AT_ANNOUNCED_URL -> null;
            case UNDECIDED -> new HandshakeRefusal(PeerRejection.UNAVAILABLE, "another process may still be " + place);
            case DUPLICATE -> new HandshakeRefusal(PeerRejection.DUPLICATE_MEMBER, "another process is " + place);
        };
    }

    /// A copy that was made while the member ran has a valid incarnation. If it were stored, the original would count as rolled back.
    private @Nullable HandshakeRefusal checkLog(Handshake h) {
        long acknowledged = view.acknowledgedBefore(h.from(), h.incarnation());
        return acknowledged <= h.lastIndexAtStart()
                ? null
                : new HandshakeRefusal(PeerRejection.DATA_ROLLED_BACK,
                        MemberIds.member(h.from()) + " has acknowledged entry " + acknowledged + ", but its log ends at "
                                + h.lastIndexAtStart());
    }

    private @Nullable HandshakeRefusal checkAndStore(Handshake h) {
        String sender = MemberIds.member(h.from());
        String self = MemberIds.member(h.to());
        return switch (known.checkAndStore(h.from(), h.history(), h.known(), view::isRemoved)) {
            case ACCEPTED -> null;
            case SENDER_DATA_MISSING -> new HandshakeRefusal(PeerRejection.DATA_MISSING,
                    sender + " used a different data directory when " + self + " last heard from it");
            case SENDER_DATA_ROLLED_BACK -> new HandshakeRefusal(PeerRejection.DATA_ROLLED_BACK,
                    "the data directory of " + sender + " is older than it was when " + self + " last heard from it");
            // Any client could make this claim, so this member keeps running. It can stop only if the peer rejects one of its outgoing
            // connections for this reason.
            case OWN_DATA_MISSING, OWN_DATA_ROLLED_BACK -> new HandshakeRefusal(PeerRejection.RECEIVER_LOST_DATA,
                    sender + " remembers a different data directory for " + self + ", or a newer state of it");
            case TOO_MANY -> new HandshakeRefusal(PeerRejection.UNAVAILABLE,
                    "this member already knows " + KnownPeers.MEMBERS_MAX + " other members, which is the limit");
        };
    }
}
