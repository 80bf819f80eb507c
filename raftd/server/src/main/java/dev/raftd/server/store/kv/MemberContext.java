package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import java.nio.charset.StandardCharsets;

/// Information about the added member in the context of a configuration change: `URL`, `URL becomes-voter` or `URL replaces ID`.
///
/// @param peerUrl empty if the member keeps its current URL
public record MemberContext(String peerUrl, PlannedRole plannedRole) {
    private static final String BECOMES_VOTER = "becomes-voter";
    private static final String REPLACES = "replaces ";

    public MemberContext {
        if (peerUrl.indexOf(' ') >= 0) {
            throw new IllegalArgumentException("the URL must not contain spaces: " + peerUrl);
        }
    }

    public byte[] encode() {
        String text = switch (plannedRole.kind()) {
            case BECOMES_VOTER -> peerUrl + " " + BECOMES_VOTER;
            case REPLACES -> peerUrl + " " + REPLACES + Long.toUnsignedString(plannedRole.member());
            case STAYS, LEAVES -> peerUrl;
        };
        return Bytes.utf8(text).array();
    }

    static MemberContext decode(byte[] context) {
        String text = new String(context, StandardCharsets.UTF_8);
        int space = text.indexOf(' ');
        return space < 0
                ? new MemberContext(text, PlannedRole.STAYS)
                : new MemberContext(text.substring(0, space), plannedRole(text.substring(space + 1)));
    }

    private static PlannedRole plannedRole(String text) {
        if (text.matches(REPLACES + "[1-9][0-9]{0,19}")) {
            try {
                return PlannedRole.replaces(Long.parseUnsignedLong(text.substring(REPLACES.length())));
            } catch (NumberFormatException tooLarge) {
                return PlannedRole.STAYS;
            }
        }
        return text.equals(BECOMES_VOTER) ? PlannedRole.BECOMES_VOTER : PlannedRole.STAYS;
    }
}
