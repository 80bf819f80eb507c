package dev.raftd.server.replica.guard;

import dev.raftd.server.replica.guard.LossClaims.Claim;
import org.jspecify.annotations.NullMarked;

/// Decides what follows if a peer claims that this member has lost data. No IO.
///
/// A member that has taken writes since its history parted from the witness's did so with a majority, which a lone witness must not stop.
/// Both then have writes that the other lacks, so they keep running apart, and an operator chooses. Any other member stops serving.
///
/// @param hasWrites  whether the log has a client's change after the mark where the histories part
/// @param isDisowned whether the claim comes from this member's own side, or leaves it no majority
@NullMarked
record ClaimRules(Claim claim, Witness witness, boolean hasWrites, boolean isDisowned) {
    enum Witness {
        /// It has rejected a handshake that this member sent to its stored URL.
        DIALED,
        /// It has sent a handshake, which any client could. This member dials it, too.
        CALLING_MEMBER,
        /// It has sent a handshake, and is not in this member's configuration.
        CALLING_STRANGER
    }

    enum Outcome {
        /// The witness's rejection will follow.
        WAIT,
        RUN_APART,
        /// The member refuses all requests, also after a restart.
        REFUSE,
        REFUSE_AND_STOP,
        STOP
    }

    Outcome outcome() {
        boolean isFoundedTwice = claim == Claim.OTHER_DIRECTORY && !hasWrites;
        if (hasWrites && !(witness == Witness.DIALED && isDisowned)) {
            return Outcome.RUN_APART;
        }
        return switch (witness) {
            case DIALED -> isFoundedTwice ? Outcome.REFUSE_AND_STOP : Outcome.STOP;
            case CALLING_STRANGER -> isFoundedTwice ? Outcome.REFUSE : Outcome.WAIT;
            case CALLING_MEMBER -> Outcome.WAIT;
        };
    }
}
