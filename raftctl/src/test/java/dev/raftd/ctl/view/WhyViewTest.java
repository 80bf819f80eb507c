package dev.raftd.ctl.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.ctl.output.LineOutput;
import dev.raftd.why.Cause;
import dev.raftd.why.CauseCode;
import dev.raftd.why.Diagnosis.VoterReason;
import dev.raftd.why.Diagnosis;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class WhyViewTest {
    private static final String TWO = "members 1 and 2 are running, but the network between them is cut";
    private static final String THREE = "members 1 and 3 are running, but the network between them is cut";
    private static final Diagnosis CUT = new Diagnosis(18, "entry 18, the newest, is not committed", false,
            List.of("needs 2 of {1,2,3}; has {1}"),
            List.of(new VoterReason(1, true, null, "it has the entry"), new VoterReason(2, false, CauseCode.PARTITION, TWO),
                    new VoterReason(3, false, CauseCode.PARTITION, THREE)),
            List.of(partition(2, TWO), partition(3, THREE)), List.of(), TWO + "; writes have stopped");

    private static Cause partition(long member, String sentence) {
        return new Cause(CauseCode.PARTITION, member, sentence, "repair the network", List.of("last heard 9 s ago"), 0);
    }

    private static String print(int columns) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        WhyView.printHealth(CUT, new LineOutput(new PrintStream(bytes, false, StandardCharsets.UTF_8), false, () -> columns));
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void aScreenBeginsWithTheVerdictAndShowsEachCauseOnce() {
        assertThat(print(80)).isEqualTo("""
                members 1 and 2 are running, but the network between them is cut; writes have
                  stopped

                cause     partition
                evidence  last heard 9 s ago
                next      repair the network

                entry 18, the newest, is not committed
                  needs 2 of {1,2,3}; has {1}
                VOTER  DONE  REASON     DETAIL
                1      yes   -          it has the entry
                2      no    partition  see above
                3      no    partition  see below

                other causes
                  partition: members 1 and 3 are running, but the network between them is cut
                """);
    }

    @Test
    void aPipeBeginsWithTheEntryAndGetsCompleteLines() {
        assertThat(print(0)).isEqualTo("""
                entry 18, the newest, is not committed
                  needs 2 of {1,2,3}; has {1}

                cause     partition: %1$s
                evidence  last heard 9 s ago
                next      repair the network

                VOTER  DONE  REASON     DETAIL
                1      yes   -          it has the entry
                2      no    partition  %1$s
                3      no    partition  %2$s

                other causes
                  partition: %2$s; repair the network
                """.formatted(TWO, THREE));
    }
}
