package dev.raftd.ctl.top;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The user's view settings.
///
/// @param selected id of the selected member, 0 for the first row
/// @param zoomed   whether the bars show only the end of the logs
/// @param frozen   the frozen frame, null if the view is live
/// @param message  result of the last action, or empty
record ViewState(Mode mode, Sort sort, boolean reversed, long selected, boolean zoomed, @Nullable Frame frozen, String message) {
    static final ViewState START = new ViewState(new Mode.Overview(), Sort.ID, false, 0, false, null, "");

    sealed interface Mode {
        record Overview() implements Mode {}

        /// Details of a member.
        ///
        /// @param top first visible line
        record Details(long id, int top) implements Mode {}

        record Help(int top) implements Mode {}

        /// Any view but that of the members.
        record Usage(TopView view, int top) implements Mode {}

        /// The user is choosing the next leader.
        record Choose(long from, List<Long> targets, int chosen) implements Mode {
            public Choose {
                targets = List.copyOf(targets);
            }

            long target() {
                return targets.get(chosen);
            }
        }

        record Confirm(long from, long to) implements Mode {}
    }

    TopView view() {
        return mode instanceof Mode.Usage usage ? usage.view() : TopView.MEMBERS;
    }

    /// Also resumes, because a frozen frame may have no data for the other view.
    ViewState show(TopView view) {
        return freeze(null).with(view == TopView.MEMBERS ? new Mode.Overview() : new Mode.Usage(view, 0));
    }

    /// Replaces the mode, which holds the scroll position, and keeps the message.
    ViewState scrollTo(Mode other) {
        return new ViewState(other, sort, reversed, selected, zoomed, frozen, message);
    }

    ViewState with(Mode other) {
        return new ViewState(other, sort, reversed, selected, zoomed, frozen, "");
    }

    ViewState with(Sort other, boolean otherReversed) {
        return new ViewState(mode, other, otherReversed, selected, zoomed, frozen, "");
    }

    ViewState select(long id) {
        return new ViewState(mode, sort, reversed, id, zoomed, frozen, "");
    }

    ViewState withZoom(boolean zoomIn) {
        return new ViewState(mode, sort, reversed, selected, zoomIn, frozen, "");
    }

    ViewState freeze(@Nullable Frame frame) {
        return new ViewState(mode, sort, reversed, selected, zoomed, frame, "");
    }

    ViewState withMessage(String text) {
        return new ViewState(mode, sort, reversed, selected, zoomed, frozen, text);
    }
}
