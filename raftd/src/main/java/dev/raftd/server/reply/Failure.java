package dev.raftd.server.reply;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;

/// Why a request failed, and whether it changed anything.
///
/// @param detail  one sentence that describes this particular failure
/// @param outcome whether a write may have been applied; NOT_APPLIED for requests that change nothing
public record Failure(ErrorCode code, String detail, Outcome outcome) {
    public static Failure notApplied(ErrorCode code, String detail) {
        return new Failure(code, detail, Outcome.NOT_APPLIED);
    }

    public static Failure unknown(ErrorCode code, String detail) {
        return new Failure(code, detail, Outcome.UNKNOWN);
    }

    public static Failure overloaded() {
        return notApplied(ErrorCode.OVERLOADED, "too many requests are waiting on this member");
    }
}
