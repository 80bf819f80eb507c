package dev.raftd.why;

import dev.raftd.api.Alarm;
import dev.raftd.condition.AlarmText;
import dev.raftd.condition.MemberCondition;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The alarms of a member whose address or directory is not the one that it had. `raftctl why` and `raftd recover inspect` take their
/// advice from here.
///
/// @deprecated Only for raftd and raftctl. Read a member's alarms from its status.
@Deprecated
public final class PlaceAlarms {
    public static final String SECOND_CLUSTER = "second_cluster";

    private PlaceAlarms() {}

    public static Alarm moved(long member, String storedUrl, String actualUrl, String dataDir, boolean isConfirmed) {
        return alarm(member, new MemberCondition.Moved(storedUrl, actualUrl, dataDir, isConfirmed));
    }

    /// The lines for a shell that confirm the moves in these alarms. Each command lists all new URLs, because the settings may not.
    public static List<String> moveScript(List<Alarm> alarms) {
        List<MemberCondition.Moved> moves = alarms.stream().map(alarm -> AlarmText.facts(alarm, MemberCondition.Moved.class)).toList();
        String urls = moves.stream().map(MemberCondition.Moved::actualUrl).collect(Collectors.joining(","));
        return moves.stream().flatMap(move -> Stream.of("# On the machine of " + move.actualUrl() + ", as the user that runs the member:",
                "raftd recover move " + quoted(move.dataDir()) + " --peer-urls " + quoted(urls))).toList();
    }

    public static Alarm duplicate(long member, String detail) {
        return alarm(member, new MemberCondition.CloneSeen(member, detail));
    }

    public static Alarm directoryLost(long member, String loss, String clientUrl) {
        return alarm(member, new MemberCondition.DirectoryLost(loss, clientUrl));
    }

    public static Alarm foundedTwice(long member, long witness, String dataDir) {
        return alarm(member, new MemberCondition.FoundedTwice(witness, dataDir));
    }

    public static Alarm secondCluster(long member, long witness) {
        return alarm(member, new MemberCondition.SecondCluster(witness));
    }

    private static Alarm alarm(long member, MemberCondition condition) {
        return Objects.requireNonNull(AlarmText.alarm(member, condition));
    }

    static String quoted(String word) {
        return AlarmText.quoted(word);
    }
}
