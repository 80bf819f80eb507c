package dev.raftd.why;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;

/// Whether some members can stop together while the cluster keeps accepting writes.
///
/// @param sentence  the answer with its reason
/// @param margin    how many more voters may fail while the members are stopped; negative unless the verdict is yes
/// @param obstacles the other voters that the quorum cannot rely on; empty if the verdict is yes or never
public record StopAnswer(List<Long> members, StopVerdict verdict, String sentence, int margin, List<Absence> obstacles) {
    public StopAnswer {
        members = List.copyOf(members);
        obstacles = List.copyOf(obstacles);
    }

    public enum StopVerdict {
        YES,
        /// They can stop once the obstacles are gone.
        NOT_NOW,
        /// The other voters are no quorum even if all of them are healthy, so waiting does not help.
        NEVER,
        /// The answer depends on a member that has not reported its state.
        UNKNOWN;

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public boolean allowsStop() {
        return verdict == StopVerdict.YES;
    }
}
