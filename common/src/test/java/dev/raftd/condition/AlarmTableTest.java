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
    private static final String HEAD = "| alarm | meaning | refuses | leads | etcd's API shows | ends |\n|---|---|---|---|---|---|\n";

    /// Empty for the rows without an alarm of their own.
    private static String meaning(Effects row) {
        return switch (row) {
            case DIVERGED -> "[this store differs](#when-members-disagree)";
            case FOUNDED_TWICE -> "[founded a second cluster](membership.md#no-second-cluster)";
            case DIRECTORY_LOST -> "[directory gone](#a-running-member-loses-its-directory)";
            case ROLLED_BACK -> "[acknowledged writes are missing](archive.md#after-a-rollback)";
            case COPY_STOPPED -> "[a copy no longer follows](copy.md#when-something-fails)";
            case DISK_FULL -> "[disk full](#disks)";
            case FENCED -> "CORRUPT is active; critical";
            case STORE_FULL -> "[quota or index limit](capacity.md#size-of-the-store); critical";
            case ENTRIES_MISSING -> "acknowledged entries are lost";
            case MOVED -> "[new peer URL](membership.md#a-moved-member)";
            case STORES_DIFFER -> "[other stores differ](#when-members-disagree)";
            case SECOND_CLUSTER -> "[two clusters, one id](membership.md#no-second-cluster)";
            case CLONE_SEEN -> "[clone refused](membership.md#a-clone)";
            case TERM_JUMP -> "a peer's term is implausible";
            case INVALID_MESSAGE -> "a peer contradicts itself";
            case CONNECTION_LIMIT -> "[new clients rejected](limits.md)";
            case TLS_RELOAD_FAILED -> "[bad file](tls.md#reloading)";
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
            case HANDS_OVER, LEADS_LAST -> "last";
            case WITHDRAWN -> "never";
        };
        String etcd = switch (row.etcd) {
            case NOTHING -> "";
            case ERROR -> "error";
            case OTHERS_CORRUPT -> "their CORRUPT";
            case NOSPACE, CORRUPT -> "error, " + row.etcd;
        };
        String ends = switch (row.end) {
            case CAUSE -> "with cause";
            case QUIET -> "when quiet";
            case EXIT -> "at exit";
            case VERDICT -> "[stored](#stored-verdicts)";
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
