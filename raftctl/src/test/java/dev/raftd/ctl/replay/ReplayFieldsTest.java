package dev.raftd.ctl.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.ctl.condition.Condition.SyntaxException;
import dev.raftd.ctl.condition.Condition;
import dev.raftd.ctl.replay.ReplayFields.ReplaySubject;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.recording.RecordedInput;
import dev.raftd.recording.RecordingException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplayFieldsTest {
    private static final RecordedInput VOTE = new RecordedInput.MessageInput(
            Message.builder(MessageType.MSG_VOTE).from(2).to(1).term(3).index(22).logTerm(2).reject(false).build());

    private static Player player() throws RecordingException {
        Player player = new Player(java.util.List.of(RecordedGroup.withLeaderChange().recording(1)));
        player.goTo(player.size());
        return player;
    }

    private static Condition<ReplaySubject> parse(String expression) throws SyntaxException {
        return Condition.parse(expression, ReplayFields::named);
    }

    private static boolean holds(String expression, RecordedInput input) throws SyntaxException, RecordingException {
        return parse(expression).holds(new ReplaySubject(1, player().node(0), input, 17));
    }

    /// Member 1 led in term 2 and was cut off. Since term 3, it follows member 2.
    @ParameterizedTest
    @CsvSource(delimiter = ';', value = {"role == Follower;true", "role != Follower;false", "role == Leader;false", "term > 2;true",
            "term <= 2;false", "committed >= 20 && applied >= 20;true", "committed >= 2000 || term == 0;false",
            "!(committed >= 2000 || term == 0);true", "message.type == MsgVote && from == 2;true", "type == MsgVote && from == 3;false",
            "message.reject;false", "!message.reject;true", "message.reject == false;true", "event.kind == step;true",
            "event.number == 17 && member == 1;true", "firstIndex < lastIndex && lead != 0;SYNTAX", "lead != 0;true", "vote >= 0;true",
            "role==Follower&&(term>100||term>2);true", "!!(role == Follower);true", "role == Leader || term > 2 && committed > 1;true",
            "(role == Leader || term > 2) && committed < 1;false"})
    void comparesFieldsAndCombinesConditions(String expression, String expected) throws SyntaxException, RecordingException {
        if (expected.equals("SYNTAX")) {
            assertThatThrownBy(() -> parse(expression)).isInstanceOf(SyntaxException.class);
        } else {
            assertThat(holds(expression, VOTE)).isEqualTo(Boolean.valueOf(expected));
        }
    }

    @Test
    void comparisonWithAMissingFieldIsFalse() throws SyntaxException, RecordingException {
        assertThat(holds("message.term == 3", new RecordedInput.Tick())).isFalse();
        assertThat(holds("message.term != 3", new RecordedInput.Tick())).isFalse();
        assertThat(holds("event.kind == tick", new RecordedInput.Tick())).isTrue();
        RecordedInput campaign = new RecordedInput.LocalRequest(Message.builder(MessageType.MSG_HUP).build());
        assertThat(holds("event.kind == request", campaign)).isTrue();
        assertThatThrownBy(() -> parse("event.kind == order")).isInstanceOf(SyntaxException.class).hasMessageContaining("request");
    }

    @Test
    void limitsNesting() throws SyntaxException, RecordingException {
        assertThat(holds("(".repeat(50) + "!".repeat(40) + "(term > 2)" + ")".repeat(50), VOTE)).isTrue();
        for (String deep : List.of("(".repeat(10_000) + "term > 2", "!".repeat(9_000) + "(term > 2)")) {
            assertThatThrownBy(() -> parse(deep)).isInstanceOf(SyntaxException.class);
        }
        assertThatThrownBy(() -> parse("(".repeat(9_000))).hasMessage("'!' and '(' are nested more than 100 deep");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '~', value = {"role = Leader;5;'=' is not an operator",
            "role == Boss;8;'Boss' is not a value of role",
            "committed >= x;13;'x' is not a number", "color == 3;0;unknown field 'color'", "term == 3 term;10;unexpected 'term'",
            "(term == 3;10;missing ')'", "term;4;'term' needs a comparison", "~~;0;missing field name",
            "term == 3 &&;12;missing field name", "role < Leader;7;'role' can only be compared with == or !=", "term ==;7;missing number"})
    void reportsThePositionOfASyntaxError(String expression, int column, String first) {
        assertThatThrownBy(() -> parse(expression)).isInstanceOfSatisfying(SyntaxException.class, e -> {
            assertThat(e.getMessage()).startsWith(first);
            assertThat(e.column()).isEqualTo(column);
        });
    }
}
