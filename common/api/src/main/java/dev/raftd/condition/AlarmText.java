package dev.raftd.condition;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.MemberIds;
import dev.raftd.api.Alarm;
import dev.raftd.api.ApiJson;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.StoredTexts;
import dev.raftd.condition.MemberCondition.CloneSeen;
import dev.raftd.condition.MemberCondition.ConnectionLimit;
import dev.raftd.condition.MemberCondition.CopyStopped;
import dev.raftd.condition.MemberCondition.DirectoryLost;
import dev.raftd.condition.MemberCondition.DiskFull;
import dev.raftd.condition.MemberCondition.Diverged;
import dev.raftd.condition.MemberCondition.EntriesMissing;
import dev.raftd.condition.MemberCondition.Fenced;
import dev.raftd.condition.MemberCondition.FoundedTwice;
import dev.raftd.condition.MemberCondition.InvalidMessage;
import dev.raftd.condition.MemberCondition.Moved;
import dev.raftd.condition.MemberCondition.Removed;
import dev.raftd.condition.MemberCondition.Replacement;
import dev.raftd.condition.MemberCondition.RolledBack;
import dev.raftd.condition.MemberCondition.SecondCluster;
import dev.raftd.condition.MemberCondition.Stopping;
import dev.raftd.condition.MemberCondition.StoreFull;
import dev.raftd.condition.MemberCondition.StoresDiffer;
import dev.raftd.condition.MemberCondition.TermJump;
import dev.raftd.condition.MemberCondition.TlsReloadFailed;
import dev.raftd.text.PrintedCommand;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Turns a condition into the sentences of its alarm and its refusal, and reads the facts of an alarm.
public final class AlarmText {
    /// Refusals give the same advice.
    public static final String INDEX_FULL_NEXT = "delete keys and compact, or restart each member with a larger heap "
            + "(RAFTD_JAVA_OPTS=-Xmx...), and a larger --index-limit if it is set";

    public static final String SECOND_CLUSTER_NEXT = "save the keys of each side with 'raftctl export --serializable -e URL', choose one "
            + "side, and follow 'raftctl why --explain second_cluster'";

    private static final ObjectMapper JSON = ApiJson.lenient();
    private static final TypeReference<Map<String, Object>> FACTS = new TypeReference<>() {};

    private record Text(String detail, String next) {}

    private AlarmText() {}

    /// Null for a member that was removed or is stopping, because that needs no action.
    public static @Nullable Alarm alarm(long self, MemberCondition condition) {
        Text text = text(MemberIds.member(self), condition);
        Effects effects = Effects.of(condition);
        return text == null ? null : new Alarm(effects.code, text.detail, text.next, effects.kind(), JSON.convertValue(condition, FACTS));
    }

    /// The condition behind an alarm whose [Effects] belong to this type.
    public static <T extends MemberCondition> T facts(Alarm alarm, Class<T> type) {
        return JSON.convertValue(alarm.facts() == null ? StoredTexts.facts(alarm) : alarm.facts(), type);
    }

    /// The lines for a shell that confirm the moves in these alarms. Each command lists all new URLs, because the settings may not.
    public static List<String> moveScript(List<Alarm> alarms) {
        List<Moved> moves = alarms.stream().map(alarm -> facts(alarm, Moved.class)).toList();
        String urls = moves.stream().map(Moved::actualUrl).collect(Collectors.joining(","));
        return moves.stream().flatMap(move -> Stream.of("# On the machine of " + move.actualUrl() + ", as the user that runs the member:",
                "raftd recover move " + PrintedCommand.quote(move.dataDir()) + " --peer-urls " + PrintedCommand.quote(urls))).toList();
    }

    private static @Nullable Text text(String self, MemberCondition condition) {
        return switch (condition) {
            case DiskFull _ -> new Text("the disk is full, so this member rejects writes and transfers its leadership",
                    "free space on the file system of the data directory");
            case StoreFull full -> storeFull(full);
            case Fenced(boolean byCopy) when byCopy -> new Text("a switch to a copy has fenced this cluster, so it refuses all writes",
                    "leave the alarm active, and run 'raftctl follow status' against the copy; if it has switched, move the clients there, "
                            + "and stop this cluster; otherwise see 'raftctl why --explain source_fenced'");
            case Fenced _ -> new Text("a client has raised the CORRUPT alarm, so the cluster refuses all writes",
                    "compare the members with 'etcdctl endpoint hashkv --cluster', then run 'raftctl alarm disarm'");
            case Diverged diverged -> new Text(diverged.finding(), steps(diverged.replacement()));
            case StoresDiffer differ -> new Text(differ.finding(), differ.minority().isEmpty()
                    ? "compare the contents with 'raftctl get --serializable', and replace the members that are wrong"
                    : steps(differ.replacement()));
            case FoundedTwice(long witness, String dataDir) -> new Text(
                    self + " has founded a second cluster: " + (witness == 0 ? "a peer" : MemberIds.member(witness))
                            + " knows it with another directory",
                    "stop it, and start it with its original directory; if that is lost, run 'raftctl members replace' against the other "
                            + "members, and before it joins them: raftd recover set-aside " + PrintedCommand.quote(dataDir)
                            + " ; to give up the earlier data instead, stop the earlier members, delete "
                            + PrintedCommand.quote(dataDir + "/wal/founded-twice") + ", and restart it");
            case RolledBack _ -> new Text(refusal(condition), ErrorCode.ROLLED_BACK.next());
            case CopyStopped _ -> new Text(refusal(condition), "run 'raftctl follow status' to see the reason and the next step");
            case SecondCluster(long witness) -> new Text(
                    "two clusters have this one's id: " + MemberIds.member(witness) + " has another history than " + self,
                    SECOND_CLUSTER_NEXT);
            case DirectoryLost(String finding, String clientUrl) -> new Text(
                    self + " has lost its data directory, and refuses writes: " + finding,
                    "do not stop it before you have saved its store: raftctl snapshot save rescue.snap --serializable -e "
                            + PrintedCommand.quote(clientUrl)
                            + " ; then see 'raftctl why --explain directory_lost'");
            case Moved(String storedUrl, String actualUrl, String dataDir, boolean confirmed) -> new Text(
                    self + " has moved: its peer URL " + actualUrl + " differs from the stored one, " + storedUrl
                            + (confirmed
                                    ? "; the move is confirmed, and waits for a leader that reaches the new URL"
                                    : ""),
                    "restart it at the stored URL or, if the move is intended, run on its machine: raftd recover move "
                            + PrintedCommand.quote(dataDir));
            case CloneSeen(long member, String finding) -> new Text(
                    "a second process with the id of " + MemberIds.member(member) + " was refused: " + finding,
                    "keep the clone stopped; to make its machine a member, use 'raftctl members add'");
            case EntriesMissing(String finding) -> new Text(finding, "stop " + self + " and replace it: raftctl members replace");
            case TermJump(long sender, String message, long term, long ownTerm) -> new Text(
                    "rejected a " + message + " from " + MemberIds.member(sender) + ": its term " + term
                            + " is implausibly far ahead of this member's term " + ownTerm,
                    "stop " + MemberIds.member(sender) + ", check its disk and memory, and replace it");
            case InvalidMessage(long sender, String message, String finding, boolean ahead) when ahead -> new Text(
                    MemberIds.member(sender) + " has entries that its leader lacks: " + finding,
                    "the other members may have been rolled back, so keep its data; stop the clients, and save the store of each member with "
                            + "'raftctl snapshot save FILE --serializable -e URL' before you replace one");
            case InvalidMessage(long sender, String message, String finding, _) -> new Text(
                    MemberIds.member(sender) + " sent a " + message + " that a correct member never sends: " + finding,
                    "run the same version of raftd on all members; if it recurs, check the memory of " + MemberIds.member(sender));
            case ConnectionLimit(String finding) ->
                new Text(self + " rejects new clients: " + finding, ErrorCode.TOO_MANY_CONNECTIONS.next());
            case TlsReloadFailed(String finding) -> new Text(self + " cannot reload " + finding,
                    "correct the file before the member restarts; until then, it keeps using the previous content");
            case Removed _,Stopping _ -> null;
        };
    }

    private static Text storeFull(StoreFull full) {
        String alarm = "the NOSPACE alarm is active, so puts are rejected";
        return switch (full.reason()) {
            case QUOTA -> new Text("the store has reached its quota of " + full.limitBytes() + " bytes, so puts are rejected",
                    "delete keys and compact, or raise --quota on all members; a disk needs six times that space");
            case INDEX ->
                new Text("the index of the store has " + full.usedBytes() + " bytes, which is too close to its limit in the heap of "
                        + full.limitBytes() + ", so puts are rejected", INDEX_FULL_NEXT);
            case ALARM -> new Text(alarm, "delete keys and compact, or raise the quota; then clear the alarm: raftctl alarm disarm");
            case ALARM_WITH_ROOM -> new Text(alarm, "less than half of the quota is used, so clear the alarm: raftctl alarm disarm");
            case ALARM_AND_FENCE -> new Text(alarm, "resolve corrupt_alarm first, because disarming clears both alarms at once");
        };
    }

    private static String steps(@Nullable Replacement replacement) {
        if (replacement == null) {
            return "run 'raftctl why'";
        }
        return "stop " + MemberIds.member(replacement.member()) + ", run 'raftctl members replace "
                + Long.toUnsignedString(replacement.member())
                + " " + PrintedCommand.quote(replacement.newId() + "=" + replacement.peerUrl())
                + "', and start the new member with the printed command and "
                + "an empty data directory; a member with --self-repair replaces itself";
    }

    /// What a client reads if this condition refuses its request.
    public static String refusal(MemberCondition condition) {
        if (condition instanceof Removed(List<String> urls)) {
            return "this member was removed from the cluster" + (urls.isEmpty() ? "" : "; use another member: " + String.join(", ", urls));
        }
        return switch (Effects.of(condition).service) {
            case OUTDATED -> condition instanceof RolledBack(String timeline)
                    ? "the cluster was rolled back, and lacks acknowledged writes that timeline " + timeline
                            + " of its archive holds, so it serves only serializable reads"
                    : "this copy has stopped following its source, so it serves only serializable reads";
            case WRONG_STORE -> "the store of this member differs from that of the majority";
            case RESCUE ->
                "the data directory of this member is gone or is another one, so it serves only serializable reads and snapshots "
                        + "(raftctl: --serializable)";
            case ADMITTED, NOTHING -> "this member is shutting down";
            case ALL, NO_PUTS, NO_WRITES -> throw new IllegalArgumentException(condition + " does not refuse all requests");
        };
    }
}
