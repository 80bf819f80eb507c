package dev.raftd.server.lifecycle.recover;

import dev.raftd.api.Evidence;
import dev.raftd.api.Member;
import dev.raftd.server.lifecycle.repair.MemberSite;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.lifecycle.repair.RepairIds;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The place of one member in the operator's deployment. It stays the same when self-repair gives the member a new id.
///
/// @param isAssumed whether the member did not report its site, which is then derived from that of another member
public record Seat(String peerUrl, MemberSite site, boolean isAssumed) {
    /// The seats of the voters and of the members that answered, in the order of their keys.
    ///
    /// @param states the answers by peer URL, including this member's
    public static List<Seat> of(MemberLaunch launch, MemberSite own, Map<String, PeerState> states) {
        List<Member> members = states.values().stream().max(Comparator.comparingLong(Seat::lastIndex)).map(PeerState::members)
                .orElse(List.of());
        // the list in the options is outdated after a replacement
        Map<String, String> keys = new TreeMap<>(members.isEmpty() ? launch.listed() : Map.of());
        members.stream().filter(member -> !member.learner()).forEach(member -> keys.put(member.peerUrl(), key(launch, member)));
        Map<String, Seat> seats = new TreeMap<>();
        keys.forEach((url, key) -> seats.put(url, new Seat(url, assume(own, key), true)));
        states.forEach((url, state) -> {
            MemberSite site = state.site();
            boolean isKnownByOtherUrl = site != null && !keys.containsKey(url) && keys.containsValue(site.key());
            if (site != null && !isKnownByOtherUrl) {
                seats.put(url, new Seat(url, site, false));
            }
        });
        return seats.values().stream().sorted(Comparator.comparing(seat -> seat.site().key())).toList();
    }

    private static long lastIndex(PeerState state) {
        MemberSite site = state.site();
        MemberSite.LogEnd log = site == null ? null : site.log();
        return log == null ? -1 : log.index();
    }

    private static String key(MemberLaunch launch, Member member) {
        String id = Long.toUnsignedString(member.id());
        String listed = launch.listed().getOrDefault(member.peerUrl(), id);
        if (!launch.byName()) {
            return RepairIds.isFor(member.peerUrl(), member.id()) ? listed : id;
        }
        String name = member.name();
        return name == null || name.isEmpty() ? listed : name;
    }

    /// Members usually have the same path, or one that contains their id, their name, or the number in their name.
    private static MemberSite assume(MemberSite own, String key) {
        String dataDir = replaceInLastName(own.dataDir(), own.key(), key);
        if (dataDir.equals(own.dataDir())) {
            dataDir = replaceInLastName(dataDir, own.key().replaceAll("\\D", ""), key.replaceAll("\\D", ""));
        }
        return new MemberSite(key, dataDir, own.keysFile(), dataDir, "unknown", null);
    }

    private static String replaceInLastName(String path, String word, String replacement) {
        String lastOccurrence = "(?<!\\d)" + Pattern.quote(word) + "(?!\\p{Alpha})(?=[^/\\d]*$)";
        return word.isEmpty() ? path : path.replaceFirst(lastOccurrence, Matcher.quoteReplacement(replacement));
    }

    /// For example, `member 2`.
    String label() {
        return "member " + site.key();
    }

    boolean isLearner() {
        return site.condition().equals(MemberSite.OF_LEARNER);
    }

    boolean hasData() {
        return isAssumed ? site.condition().equals(MemberSite.DAMAGED) : !site.condition().equals(MemberSite.EMPTY);
    }

    /// Whether nothing is known about its data.
    boolean isSilent() {
        return isAssumed && !hasData();
    }

    /// Whether it has data whose end is unknown, and which may be the newest.
    boolean hasUnreadData() {
        return hasData() && site.log() == null;
    }

    /// Without self-repair, a damaged member does not answer, but it has reported why it exited.
    public Seat withExit(List<Evidence.Link> links) {
        boolean isDamaged = isAssumed && links.stream().filter(link -> link.url().equals(peerUrl))
                .flatMap(link -> Stream.ofNullable(link.exit())).anyMatch(exit -> exit.code().equals("corrupt"));
        return isDamaged ? new Seat(peerUrl, site.with(MemberSite.DAMAGED, null), true) : this;
    }
}
