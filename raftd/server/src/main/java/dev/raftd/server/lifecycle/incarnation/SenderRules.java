package dev.raftd.server.lifecycle.incarnation;

import static java.util.Objects.requireNonNull;

import dev.raftd.server.lifecycle.incarnation.Occupant.Standing;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides whether a sender is the member that it claims to be, and where it is answered. A copy of a running member's directory looks like
/// a restart of that member, so only the occupants of its URLs can tell them apart.
///
/// @param known      the member's incarnation that the receiver has stored; null for none
/// @param isKnownOpen whether the receiver still has an open stream of that member
public record SenderRules(String clusterId, long id, Incarnation sender, @Nullable Incarnation known, boolean isKnownOpen, Urls urls) {
    private static final String SECURE_URL = "(?is)(https|unixs):.*";

    /// @param stored    in the receiver's configuration
    /// @param current   where the receiver answers the member so far
    /// @param announced empty if the sender does not tell
    public record Urls(String stored, String current, String announced) {}

    public enum Verdict {
        AT_STORED_URL,
        AT_ANNOUNCED_URL,
        /// The member may still be running elsewhere. The sender tries again.
        UNDECIDED,
        DUPLICATE
    }

    /// If not, the sender is accepted, and answered as before.
    public boolean needsOccupants() {
        return isSuccessor() || isElsewhere();
    }

    private boolean isSuccessor() {
        return known != null && !known.equals(sender);
    }

    private boolean isElsewhere() {
        return !urls.announced.isEmpty() && !urls.announced.equals(urls.stored);
    }

    /// The URLs whose occupants the verdict needs, to be asked in this order. A sender that answers at the first has opened its port, so it
    /// would also answer through a proxy at the stored one.
    public List<String> urlsToAsk() {
        return Stream.of(urls.announced, urls.current, urls.stored).filter(url -> !url.isEmpty()).distinct().toList();
    }

    public Verdict verdict(Map<String, Occupant> occupants) {
        Occupant stored = requireNonNull(occupants.get(urls.stored));
        Occupant current = requireNonNull(occupants.get(urls.current));
        Predicate<Occupant> isOther = at -> at.is(clusterId, id) && !isSender(at);
        if (!sender.equals(known) && (isOther.test(stored) || isOther.test(current))) {
            return Verdict.DUPLICATE;
        }
        if (stored.is(clusterId, id) && (isSender(stored) || (!isElsewhere() && !isOther.test(stored)))) {
            return Verdict.AT_STORED_URL;
        }
        if (isElsewhere()) {
            return elsewhere(occupants.getOrDefault(urls.announced, stored), current);
        }
        return isSuccessor() && isKnownOpen && current.isSilent() ? Verdict.UNDECIDED : Verdict.AT_STORED_URL;
    }

    /// Where the sender is answered; empty if it is refused.
    public Optional<String> urlAfter(Verdict verdict) {
        return switch (verdict) {
            case AT_STORED_URL -> Optional.of(urls.stored);
            case AT_ANNOUNCED_URL -> Optional.of(urls.announced);
            case UNDECIDED, DUPLICATE -> Optional.empty();
        };
    }

    private Verdict elsewhere(Occupant announced, Occupant current) {
        boolean dropsTls = urls.stored.matches(SECURE_URL) && !urls.announced.matches(SECURE_URL) && announced.standing() == Standing.MOVED;
        if (!announced.is(clusterId, id) || announced.standing() == Standing.UNCHECKED || dropsTls) {
            return isSuccessor() ? Verdict.UNDECIDED : Verdict.AT_STORED_URL;
        }
        // behind a silent address, the member may still run; only the log or an operator can rule that out

        return isSuccessor() && current.isSilent() && announced.standing() == Standing.MOVED ? Verdict.UNDECIDED : Verdict.AT_ANNOUNCED_URL;
    }

    private boolean isSender(Occupant occupant) {
        return occupant.is(clusterId, id) && occupant.startId() == sender.startId();
    }
}
