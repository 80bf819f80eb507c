package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The recent incidents that one member recorded, and its samples of the last hour, oldest first.
public record IncidentsResponse(long id, List<Incident> incidents, List<LoadSample> samples) {
    public IncidentsResponse {
        incidents = List.copyOf(incidents);
        samples = List.copyOf(samples);
    }

    /// A member startup, a leader change, or the beginning or end of a problem.
    ///
    /// @param atMillis milliseconds since 1970 by the member's clock
    /// @param code     a `raftctl why` cause code, an alarm code, `started`, `leader_changed`, `no_leader`, or `why` for
    ///                 the most urgent cause found by a leader, or by a member without a leader
    /// @param member   the member concerned, 0 for the whole cluster
    /// @param detail   a description; at the end of a problem, it starts with `ended after`
    /// @param detailWithKeys the description with the prefixes and keys that it concerns; null if there are none, or they are hidden. `detail`
    ///                       never has them
    /// @param endedAfterSeconds how long the problem lasted; null unless this incident marks its end
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Incident(long atMillis, String code, long member, String detail, @Nullable String detailWithKeys,
            @Nullable Long endedAfterSeconds) {
        /// An incident that concerns no key.
        public Incident(long atMillis, String code, long member, String detail) {
            this(atMillis, code, member, detail, null, null);
        }

        /// This incident with only one of its descriptions.
        public Incident shown(boolean withKeys) {
            return detailWithKeys == null ? this : new Incident(atMillis, code, member, withKeys ? detailWithKeys : detail);
        }

        public Incident {
            Objects.requireNonNull(code);
            Objects.requireNonNull(detail);
            endedAfterSeconds = endedAfterSeconds != null ? endedAfterSeconds : StoredTexts.endedAfterSeconds(detail);
        }

        /// Creates the incident that marks the end of this problem.
        public Incident ended(long nowMillis) {
            long seconds = (nowMillis - atMillis) / 1_000;
            return new Incident(nowMillis, code, member, "ended after " + seconds + " s", null, seconds);
        }

        public boolean endsProblem() {
            return endedAfterSeconds != null;
        }
    }

    /// Peak values over a ten-second interval.
    ///
    /// @param syncMillis the longest log sync
    /// @param activity   null in the first sample of a process, and in stored samples that lack it
    public record LoadSample(long atMillis, long syncMillis, List<LinkSample> links, @Nullable ActivitySample activity) {
        public LoadSample {
            links = List.copyOf(links);
        }
    }

    /// The requests that clients sent to this member since the previous sample, and the size of its store.
    ///
    /// @param writeMillis mean duration of a write; 0 without writes
    /// @param quotaBytes  0 for no limit
    public record ActivitySample(double writesPerSecond, double readsPerSecond, double writeMillis, long storeBytes, long quotaBytes) {}

    /// Measurements of the link to another member.
    ///
    /// @param roundTripMillis      time to open a TCP connection; -1 if unknown
    /// @param unacknowledgedBytes  size of the entries that a leader sent and the member has not acknowledged; 0 on other members
    /// @param unacknowledgedMillis age of the leader's oldest entry that the member has not acknowledged, accurate to a second; 0 on other
    ///                             members
    public record LinkSample(long peer, long roundTripMillis, long unacknowledgedBytes, long unacknowledgedMillis) {}
}
