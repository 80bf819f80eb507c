package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.regex.Pattern;

/// Where a member is, and how well it is suited to lead. Each member announces its own to its peers; none is stored.
///
/// @param zone           empty for none
/// @param majorityMillis the round trip in which the member reaches a majority of the voters, if all of them run; -1 if unknown
public record Placement(long id, int leaderPriority, String zone, long majorityMillis, Availability availability) {
    /// Includes every value of a Kubernetes label.
    public static final Pattern ZONE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._:/-]{0,62}");

    /// From the best leader to the worst.
    public enum Availability {
        @JsonProperty("ready")
        READY,
        /// An operator is about to stop the member.
        @JsonProperty("drained")
        DRAINED,
        /// The member is starting or stopping, has a fault, or cannot reach a majority.
        @JsonProperty("leads-last")
        LEADS_LAST
    }

    /// Stands for a member that has announced nothing.
    public static Placement unknown(long id) {
        return new Placement(id, 0, "", -1, Availability.READY);
    }

    public Placement with(long newMajorityMillis, Availability newAvailability) {
        return new Placement(id, leaderPriority, zone, newMajorityMillis, newAvailability);
    }
}
