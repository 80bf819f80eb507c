package dev.raftd.ctl.top;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.ctl.top.Controls.UserAction;
import dev.raftd.ctl.top.Frame.MemberRow;
import dev.raftd.ctl.top.Keyboard.Key.Special;
import dev.raftd.ctl.top.Keyboard.Key;
import dev.raftd.ctl.top.ViewState.Mode;
import java.util.List;
import org.junit.jupiter.api.Test;

class ControlsTest {
    private Frame frame = SampleFrames.usual();
    private ViewState state = ViewState.START;
    private UserAction action = new UserAction.Stay();

    private ControlsTest press(Key... keys) {
        for (Key key : keys) {
            Controls.KeyPressResult result = Controls.press(key, state, frame);
            state = result.state();
            action = result.action();
        }
        return this;
    }

    private ControlsTest type(String keys) {
        keys.chars().forEach(c -> press(new Key.Char((char) c)));
        return this;
    }

    @Test
    void anotherViewEndsTheFreezeAndHasNoKeysForMembers() {
        type("cf");
        assertThat(state.frozen()).isSameAs(frame);
        type("dt1j");
        assertThat(state.frozen()).isNull();
        assertThat(state.mode()).isEqualTo(new Mode.Usage(TopView.SPACE, 1));
        type("m");
        assertThat(state.mode()).isEqualTo(new Mode.Overview());
    }

    private List<Long> order() {
        return state.sort().sortedRows(frame, state.reversed()).stream().map(MemberRow::id).toList();
    }

    @Test
    void sCyclesThroughTheSortOrdersAndRReverses() {
        assertThat(order()).containsExactly(1L, 2L, 3L, 4L);
        type("s");
        assertThat(state.sort()).isEqualTo(Sort.ROLE);
        assertThat(order()).containsExactly(1L, 2L, 4L, 3L);
        type("s");
        assertThat(state.sort()).isEqualTo(Sort.LAG);
        assertThat(order()).containsExactly(4L, 2L, 1L, 3L);
        type("r");
        assertThat(order()).containsExactly(1L, 2L, 4L, 3L);
        type("rs");
        assertThat(order()).containsExactly(1L, 2L, 4L, 3L);
        type("s");
        assertThat(state.sort()).isEqualTo(Sort.ID);
    }

    @Test
    void freezeKeepsTheFrameUntilTheNextPress() {
        type("f");
        assertThat(state.frozen()).isSameAs(frame);
        type(" ");
        assertThat(state.frozen()).isNull();
    }

    @Test
    void selectionFollowsTheMemberWhenTheOrderChanges() {
        press(Special.DOWN, Special.DOWN, Special.DOWN);
        assertThat(state.selected()).isEqualTo(4);
        type("ss");
        press(Special.ENTER);
        assertThat(state.mode()).isEqualTo(new Mode.Details(4, 0));
        press(Special.ESCAPE);
        assertThat(state.mode()).isEqualTo(new Mode.Overview());
    }

    @Test
    void selectionStopsAtTheFirstAndLastMember() {
        press(Special.UP, Special.UP);
        assertThat(state.selected()).isEqualTo(1);
        press(Special.END, Special.DOWN);
        assertThat(state.selected()).isEqualTo(4);
    }

    @Test
    void digitOpensTheMemberWithThatId() {
        type("4");
        assertThat(state.mode()).isEqualTo(new Mode.Details(4, 0));
        press(Special.ESCAPE);
        type("7");
        assertThat(state.message()).isEqualTo("member 7 does not exist");
    }

    @Test
    void transfersLeadershipOnlyAfterConfirmation() {
        type("t");
        assertThat(state.mode()).isEqualTo(new Mode.Choose(1, List.of(2L, 3L), 0));
        press(Special.RIGHT, Special.ENTER);
        assertThat(state.mode()).isEqualTo(new Mode.Confirm(1, 3));
        assertThat(action).isEqualTo(new UserAction.Stay());
        type("n");
        assertThat(action).isEqualTo(new UserAction.Stay());
        assertThat(state.message()).isEqualTo("transfer cancelled");
        type("t2y");
        assertThat(action).isEqualTo(new UserAction.TransferLeader(2));
    }

    @Test
    void transferSuggestsTheSelectedMember() {
        press(Special.DOWN, Special.DOWN);
        type("t");
        assertThat(state.mode()).isEqualTo(new Mode.Choose(1, List.of(2L, 3L), 1));
    }

    @Test
    void transferNeedsALeader() {
        frame = new Frame(List.of(MemberRow.unreachable(1, 3, "refused")));
        type("t");
        assertThat(state.mode()).isEqualTo(new Mode.Overview());
        assertThat(state.message()).contains("no leader is known");
    }

    @Test
    void qQuitsFromTheOverviewAndCtrlCFromAnyPanel() {
        assertThat(type("q").action).isEqualTo(new UserAction.Quit());
        assertThat(type("?").press(Special.STOP).action).isEqualTo(new UserAction.Quit());
        press(Special.ESCAPE);
        assertThat(type("t").press(Special.STOP).action).isEqualTo(new UserAction.Quit());
    }

    @Test
    void keysDoNothingWithoutMembers() {
        frame = Frame.EMPTY;
        press(Special.DOWN, Special.ENTER);
        type("srzft?");
        assertThat(state.mode()).isEqualTo(new Mode.Help(0));
    }
}
