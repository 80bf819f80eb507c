package dev.raftd.server.lifecycle.recover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.RecoveryAdvice;
import dev.raftd.server.lifecycle.archive.ArchiveFinding;
import dev.raftd.server.lifecycle.repair.MemberSite;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CopyLossRulesTest {
    private static final MemberLaunch LAUNCH = new MemberLaunch(false, "1", Map.of(), "t", MemberLaunch.S3Access.NONE);

    /// The archive ends at revision 90, and the running members at 80.
    @ParameterizedTest
    @CsvSource(textBlock = """
            # running, own store is a copy, archive, source's revision, fenced, decision
            0,      , present,    90, false, source
            0,      , none,       90, false, source
            0,      , unreadable, 90, false, undecided
            0,      , unmounted,  90, false, undecided
            0,      , present,    89, false, undecided
            0,      , present,      , false, undecided
            0,      , present,    90, true,  undecided
            0,      , present,    89, true,  archive
            1,      , none,       90, false, undecided
            1, true , none,       90, false, source
            1, true , none,       79, false, undecided
            1, true , none,         , false, undecided
            1, true , present,    89, true,  archive
            1, false, none,         , false, survivor
            1, false, present,    99, false, archive
            3, true , foreign,    90, false, source
            """)
    void onlyACopyThatHasReplacedItsSourceBecomesWritable(int running, Boolean isCopy, String archive, Long revision, boolean isFenced,
            String decision) {
        List<Seat> seats = IntStream.rangeClosed(1, 3).mapToObj(id -> new Seat("http://m" + id,
                new MemberSite(Integer.toString(id), "/data", null, "/kept", id <= running ? "intact" : MemberSite.EMPTY,
                        id <= running ? new MemberSite.LogEnd(42, 85, 3, Set.of(7L)) : null),
                false)).toList();
        ArchiveFinding finding = switch (archive) {
            case "none", "unmounted" -> new ArchiveFinding.Absent();
            case "unreadable" -> new ArchiveFinding.Unknown("no answer", true);
            default ->
                new ArchiveFinding.Present("/backup", archive.equals("foreign") ? 43 : 42, Set.of(archive.equals("foreign") ? 8L : 7L),
                        new ArchiveFinding.RestorableEnd(100, 3, 90, 0, List.of("--to-revision", "90"), 0));
        };
        DisasterRules rules = new DisasterRules(new RestoreScript(LAUNCH, seats), true, archive.equals("none") ? null : "/backup", finding);
        RecoveryAdvice advice = new CopyLossRules(rules, isCopy == null ? null : new CopyLossRules.OwnStore(isCopy, 80))
                .advice(rules.advice(), revision == null ? null : new CopyLossRules.SourceState(revision, isFenced));
        assertThat(advice.source()).isEqualTo(decision);
        assertThat(advice.script().stream().anyMatch(line -> line.matches("raftd (restore|recover apply) .*")))
                .isEqualTo(decision.equals("archive") || decision.equals("survivor"));
        assertThat(advice.script()).noneMatch(line -> line.contains("usual options"));
        if (isFenced && decision.equals("undecided")) {
            assertThat(advice.script().getFirst()).contains("why --explain source_fenced");
        }
    }
}
