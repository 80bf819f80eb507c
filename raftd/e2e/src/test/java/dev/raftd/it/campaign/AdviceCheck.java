package dev.raftd.it.campaign;

import dev.raftd.why.CauseCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// Checks that the next steps of a diagnosis are safe for the fault that was really injected. Immutable.
///
/// @param expected the true causes of the fault
/// @param victim   the member that the fault affects, 0 for several
/// @param voters   the members that the cluster had before the fault
record AdviceCheck(Set<CauseCode> expected, long victim, Set<Long> voters) {
    private static final Pattern DESTROYS = Pattern
            .compile("\\brecover\\b|--force|\\b(delete|empty|wipe|remove|clear)\\b[^;,]*\\b(data|directory|log|files)\\b");
    private static final Pattern ABANDONS_DATA = Pattern.compile("\\b(new|empty) (data directory|--data-dir)");
    private static final Pattern REPLACES = Pattern.compile("\\breplace\\b");
    private static final Pattern REMOVES = Pattern.compile("\\bremove\\b");
    /// Matches "start the member", but not "start the member if it is not running" or "stop that member and start it with".
    private static final Pattern STARTS = Pattern.compile("(^|; (then )?)start\\b(?![^;]*\\bif it is not running)");

    /// Returns what is wrong with the next step of a cause.
    ///
    /// @param member the member that the cause names, 0 for none
    List<String> violations(CauseCode code, long member, String next) {
        List<String> violations = new ArrayList<>();
        boolean isNew = member != 0 && !voters.contains(member);
        boolean isVictim = member == victim || isNew;
        if (next.isBlank() || next.equals("nothing") && code.compareTo(CauseCode.NOT_A_VOTER) < 0) {
            violations.add("there is no next step");
        }
        if (DESTROYS.matcher(next).find()) {
            violations.add("the step destroys data");
        }
        if (ABANDONS_DATA.matcher(next).find() && !(isVictim && expected.contains(CauseCode.PEERS_DIFFER))) {
            violations.add("the step abandons data that the cluster needs");
        }
        boolean isDataLost = expected.contains(CauseCode.LOST_DATA) || expected.contains(CauseCode.STATE_DIFFERS);
        if (REPLACES.matcher(next).find() && !(isVictim && isDataLost)) {
            violations.add("the step replaces a member whose data is intact");
        }
        if (REMOVES.matcher(next).find() && !isNew) {
            violations.add("the step removes a voter");
        }
        return violations;
    }

    /// Whether the step is to start a member, without the condition that it is not running.
    static boolean advisesStart(String next) {
        return STARTS.matcher(next).find();
    }
}
