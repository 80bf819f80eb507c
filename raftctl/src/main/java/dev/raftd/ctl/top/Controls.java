package dev.raftd.ctl.top;

import dev.raftd.MemberIds;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.top.Frame.MemberRow;
import dev.raftd.ctl.top.Keyboard.Key.Special;
import dev.raftd.ctl.top.Keyboard.Key;
import dev.raftd.ctl.top.ViewState.Mode;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Maps a key press to a new view state and an action. Keys act on the visible frame, which may be frozen.
final class Controls {
    private static final int PAGE_LINES = 10;
    private static final String KEYS_OF_ALL_VIEWS = "cpdf ?hq";

    private Controls() {}

    /// What a key press does besides changing the view state.
    sealed interface UserAction {
        record Stay() implements UserAction {}

        record Quit() implements UserAction {}

        record Redraw() implements UserAction {}

        record TransferLeader(long to) implements UserAction {}
    }

    record KeyPressResult(ViewState state, UserAction action) {}

    private static final UserAction NOTHING = new UserAction.Stay();

    static KeyPressResult press(Key key, ViewState state, Frame frame) {
        if (key == Special.STOP) {
            return new KeyPressResult(state, new UserAction.Quit());
        }
        if (key == Special.REDRAW) {
            return new KeyPressResult(state, new UserAction.Redraw());
        }
        return switch (state.mode()) {
            case Mode.Overview _ -> overview(key, state, frame);
            case Mode.Details details -> details(key, state, details);
            case Mode.Help help -> help(key, state, help);
            case Mode.Usage usage -> usage(key, state, usage, frame);
            case Mode.Choose choose -> new KeyPressResult(choose(key, state, choose), NOTHING);
            case Mode.Confirm confirm -> confirm(key, state, confirm);
        };
    }

    private static KeyPressResult overview(Key key, ViewState state, Frame frame) {
        return switch (key) {
            case Special special -> new KeyPressResult(move(special, state, frame), NOTHING);
            case Key.Char(char c) ->
                c == 'q' ? new KeyPressResult(state, new UserAction.Quit()) : new KeyPressResult(onCharacter(c, state, frame), NOTHING);
        };
    }

    private static ViewState move(Special key, ViewState state, Frame frame) {
        List<MemberRow> rows = state.sort().sortedRows(frame, state.reversed());
        if (rows.isEmpty()) {
            return state;
        }
        int index = selected(rows, state);
        return switch (key) {
            case UP -> select(state, rows, index - 1);
            case DOWN -> select(state, rows, index + 1);
            case PAGE_UP -> select(state, rows, index - PAGE_LINES);
            case PAGE_DOWN -> select(state, rows, index + PAGE_LINES);
            case HOME -> select(state, rows, 0);
            case END -> select(state, rows, rows.size() - 1);
            case ENTER, RIGHT -> open(state, rows.get(index).id());
            case LEFT, ESCAPE, STOP, REDRAW -> state.withMessage("");
        };
    }

    /// Row index of the selected member, or 0 if that member no longer exists.
    static int selected(List<MemberRow> rows, ViewState state) {
        return IntStream.range(0, rows.size()).filter(i -> rows.get(i).id() == state.selected()).findFirst().orElse(0);
    }

    private static ViewState select(ViewState state, List<MemberRow> rows, int index) {
        return state.select(rows.get(Math.clamp(index, 0, rows.size() - 1)).id());
    }

    private static ViewState open(ViewState state, long id) {
        return state.select(id).with(new Mode.Details(id, 0));
    }

    private static ViewState onCharacter(char c, ViewState state, Frame frame) {
        return switch (c) {
            case 'k' -> move(Special.UP, state, frame);
            case 'j' -> move(Special.DOWN, state, frame);
            case 's' -> state.with(state.sort().next(), state.reversed());
            case 'r' -> state.with(state.sort(), !state.reversed());
            case 'z' -> state.withZoom(!state.zoomed());
            case 'f', ' ' -> toggleFreeze(state, frame);
            case 't' -> transfer(state, frame);
            case 'c' -> state.show(TopView.CLIENTS);
            case 'p' -> state.show(TopView.PREFIXES);
            case 'd' -> state.show(TopView.SPACE);
            case '?', 'h' -> state.with(new Mode.Help(0));
            default -> c >= '1' && c <= '9' ? openById(c - '0', state, frame) : state.withMessage("");
        };
    }

    private static ViewState toggleFreeze(ViewState state, Frame frame) {
        return state.freeze(state.frozen() == null ? frame : null);
    }

    private static ViewState openById(long id, ViewState state, Frame frame) {
        return frame.row(id).isPresent() ? open(state, id) : state.withMessage("member " + id + " does not exist");
    }

    /// Offers the other voters as targets, with the selected member preselected.
    private static ViewState transfer(ViewState state, Frame frame) {
        Optional<StatusResponse> leader = frame.leader();
        if (leader.isEmpty()) {
            return state.withMessage("no leader is known, so leadership cannot be transferred");
        }
        List<Long> targets = leader.get().config().voters().stream().filter(id -> id != leader.get().self().id())
                .sorted(Long::compareUnsigned).toList();
        if (targets.isEmpty()) {
            return state.withMessage(MemberIds.member(leader.get().self().id()) + " is the only voter");
        }
        List<MemberRow> rows = state.sort().sortedRows(frame, state.reversed());
        int chosen = Math.max(0, targets.indexOf(rows.get(selected(rows, state)).id()));
        return state.with(new Mode.Choose(leader.get().self().id(), targets, chosen));
    }

    private static ViewState choose(Key key, ViewState state, Mode.Choose choose) {
        int count = choose.targets().size();
        return switch (key) {
            case Special.LEFT, Special.UP -> state.with(withChoice(choose, Math.floorMod(choose.chosen() - 1, count)));
            case Special.RIGHT, Special.DOWN -> state.with(withChoice(choose, (choose.chosen() + 1) % count));
            case Special.ENTER -> state.with(new Mode.Confirm(choose.from(), choose.target()));
            case Special.ESCAPE -> state.with(new Mode.Overview());
            case Special _ -> state;
            case Key.Char(char c) -> {
                int index = choose.targets().indexOf((long) (c - '0'));
                yield index >= 0
                        ? state.with(new Mode.Confirm(choose.from(), choose.targets().get(index)))
                        : c == 'q' || c == 'n'
                                ? state.with(new Mode.Overview())
                                : state;
            }
        };
    }

    private static Mode withChoice(Mode.Choose choose, int index) {
        return new Mode.Choose(choose.from(), choose.targets(), index);
    }

    /// Only `y` confirms.
    private static KeyPressResult confirm(Key key, ViewState state, Mode.Confirm confirm) {
        ViewState back = state.with(new Mode.Overview());
        if (key.equals(new Key.Char('y')) || key.equals(new Key.Char('Y'))) {
            return new KeyPressResult(back.withMessage("transferring leadership to " + Long.toUnsignedString(confirm.to()) + "…"),
                    new UserAction.TransferLeader(confirm.to()));
        }
        return new KeyPressResult(back.withMessage("transfer cancelled"), NOTHING);
    }

    private static KeyPressResult details(Key key, ViewState state, Mode.Details details) {
        if (key.equals(new Key.Char('q'))) {
            return new KeyPressResult(state, new UserAction.Quit());
        }
        if (isBack(key)) {
            return new KeyPressResult(state.with(new Mode.Overview()), NOTHING);
        }
        return new KeyPressResult(state.with(new Mode.Details(details.id(), scroll(key, details.top()))), NOTHING);
    }

    private static KeyPressResult usage(Key key, ViewState state, Mode.Usage usage, Frame frame) {
        if (isBack(key) || key.equals(new Key.Char('m'))) {
            return new KeyPressResult(state.show(TopView.MEMBERS), NOTHING);
        }
        if (key instanceof Key.Char(char c) && KEYS_OF_ALL_VIEWS.indexOf(c) >= 0) {
            return overview(key, state, frame);
        }
        return new KeyPressResult(state.with(new Mode.Usage(usage.view(), scroll(key, usage.top()))), NOTHING);
    }

    private static KeyPressResult help(Key key, ViewState state, Mode.Help help) {
        if (isBack(key) || key.equals(new Key.Char('q')) || key.equals(new Key.Char('?'))) {
            return new KeyPressResult(state.with(new Mode.Overview()), NOTHING);
        }
        return new KeyPressResult(state.with(new Mode.Help(scroll(key, help.top()))), NOTHING);
    }

    private static boolean isBack(Key key) {
        return key == Special.ESCAPE || key == Special.ENTER || key == Special.LEFT;
    }

    /// Applies no upper limit, because the painter clamps the position to the last line.
    private static int scroll(Key key, int top) {
        int moved = switch (key) {
            case Special.UP -> top - 1;
            case Special.DOWN -> top + 1;
            case Special.PAGE_UP -> top - PAGE_LINES;
            case Special.PAGE_DOWN -> top + PAGE_LINES;
            case Special.HOME -> 0;
            case Special _ -> top;
            case Key.Char(char c) -> c == 'k' ? top - 1 : c == 'j' ? top + 1 : top;
        };
        return Math.max(0, moved);
    }
}
