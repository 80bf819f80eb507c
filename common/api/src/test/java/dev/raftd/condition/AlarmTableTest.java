package dev.raftd.condition;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The manual's table of alarms comes from [Effects]. `-Dgenerate` rewrites it.
class AlarmTableTest {
    private static final Path PAGE = Path.of(System.getProperty("top.dir"), "docs/reference/failures.md");
    private static final String HEAD = "| alarm | meaning | the member refuses | in Raft, the member | etcd's API shows "
            + "| the alarm ends |\n|---|---|---|---|---|---|\n";

    /// Empty for the rows without an alarm of their own.
    private static String meaning(Effects row) {
        return switch (row) {
            case DIVERGED -> "[this member's store differs from the majority](#when-members-disagree)";
            case FOUNDED_TWICE -> "[this member has founded a second cluster](membership.md#no-second-cluster)";
            case DIRECTORY_LOST -> "[the data directory is gone](#a-running-member-loses-its-directory)";
            case ROLLED_BACK -> "[acknowledged writes are missing](archive.md#after-a-rollback)";
            case COPY_STOPPED -> "[a copy no longer follows](copy.md#when-something-fails)";
            case DISK_FULL -> "[the disk is full](#disks)";
            case FENCED -> "etcd's alarm CORRUPT is active, which is critical for the cluster";
            case STORE_FULL -> "[the store is full](capacity.md#size-of-the-store), which is critical for the cluster";
            case ENTRIES_MISSING -> "the log lacks entries that this member has acknowledged";
            case MOVED -> "[this member runs at a new peer URL](membership.md#a-moved-member)";
            case STORES_DIFFER -> "[the stores of other members differ](#when-members-disagree)";
            case SECOND_CLUSTER -> "[two clusters have the same id](membership.md#no-second-cluster)";
            case CLONE_SEEN -> "[a clone of a member was refused](membership.md#a-clone)";
            case TERM_JUMP -> "a peer's term is implausible";
            case INVALID_MESSAGE -> "a peer contradicts itself";
            case CONNECTION_LIMIT -> "[new clients are rejected](limits.md)";
            case TLS_RELOAD_FAILED -> "[a new TLS file is unusable](tls.md#reloading)";
            case REMOVED, STOPPED, DRAINING, MOVE_CONFIRMED, UNKNOWN -> "";
        };
    }

    private static String line(Effects row) {
        String refuses = switch (row.service) {
            case ALL -> "";
            case NO_PUTS -> "puts";
            case NO_WRITES -> "writes";
            case OUTDATED, RESCUE -> "writes, linearizable reads";
            case ADMITTED, NOTHING, WRONG_STORE -> "everything";
        };
        String leads = switch (row.role) {
            case USUAL -> "";
            case HANDS_OVER -> "transfers its leadership";
            case LEADS_LAST -> "leads only if no other member can";
            case WITHDRAWN -> "neither leads nor votes";
        };
        String etcd = switch (row.etcd) {
            case NOTHING -> "";
            case ERROR -> "an error";
            case OTHERS_CORRUPT -> "CORRUPT for those members";
            case NOSPACE, CORRUPT -> "an error, and " + row.etcd;
        };
        String ends = switch (row.end) {
            case CAUSE -> "as soon as its cause is gone";
            case QUIET -> switch (row) {
                case CLONE_SEEN -> "a minute after the last refusal";
                case TERM_JUMP, INVALID_MESSAGE -> "after ten minutes of normal messages";
                default -> "ten seconds after the fault was last seen";
            };
            case EXIT -> "when the member exits";
            case VERDICT -> "[when the member's data is replaced](#stored-verdicts)";
        };
        return ("| `" + row.code + "` | " + String.join(" | ", meaning(row), refuses, leads, etcd, ends) + " |\n").replace("  ", " ");
    }

    @Test
    void theManualListsEveryAlarm() throws IOException {
        String table = HEAD + Stream.of(Effects.values()).filter(row -> !meaning(row).isEmpty()).map(AlarmTableTest::line)
                .collect(Collectors.joining());
        if (System.getProperty("generate") != null) {
            Files.writeString(PAGE,
                    Files.readString(PAGE).replaceFirst("(?m)^\\| alarm \\| meaning .*\n(\\|.*\n)+", Matcher.quoteReplacement(table)));
        }
        assertThat(Files.readString(PAGE)).contains("\n" + table + "\n");
    }
}
