package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonProperty;

/// Whether a failed request changed anything.
public enum Outcome {
    /// The write was not applied and will not be. Repeating it is safe.
    @JsonProperty("not-applied")
    NOT_APPLIED("not-applied"),
    /// The write was applied; only its result is missing.
    @JsonProperty("applied")
    APPLIED("applied"),
    /// The write may have been applied or may still be. Read first, or repeat it with the same `Idempotency-Key`.
    @JsonProperty("unknown")
    UNKNOWN("unknown");

    private final String text;

    Outcome(String text) {
        this.text = text;
    }

    @Override
    public String toString() {
        return text;
    }
}
