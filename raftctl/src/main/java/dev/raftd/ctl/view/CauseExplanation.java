package dev.raftd.ctl.view;

import dev.raftd.why.CauseCode;
import dev.raftd.why.CausePages;
import java.util.List;

/// Explanation of a cause code.
///
/// @param next the next step
/// @param page the full, multi-line explanation
public record CauseExplanation(CauseCode code, String next, String page) {
    /// All codes.
    public record Index(List<Brief> codes) {}

    /// A code with a one-sentence explanation.
    public record Brief(CauseCode code, String meaning) {}

    public static CauseExplanation of(CauseCode code) {
        return new CauseExplanation(code, code.next(), CausePages.of(code));
    }

    public static Brief brief(CauseCode code) {
        return new Brief(code, CausePages.meaning(code));
    }
}
