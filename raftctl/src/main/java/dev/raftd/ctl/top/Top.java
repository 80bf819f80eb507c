package dev.raftd.ctl.top;

import dev.raftd.MemberIds;
import dev.raftd.api.TransferResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.MemberClient;
import dev.raftd.ctl.client.service.MemberNames;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.top.Controls.UserAction;
import dev.raftd.ctl.top.Keyboard.Key;
import dev.raftd.ctl.top.StatusPoller.Poll;
import dev.raftd.text.DurationText;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jline.terminal.Terminal;
import org.jline.utils.AttributedString;
import org.jspecify.annotations.Nullable;

/// The live view: polls the members, handles keys and paints the screen.
///
/// [#stop] and [#restore] may be called from any thread; all other methods are confined to one thread.
public final class Top {
    /// Maximum time to wait for a key before new responses are painted. Users do not notice such a short delay.
    private static final long KEY_WAIT_MILLIS = 100;
    private static final int ONCE_COLUMNS = 80;
    /// Capacity of the event queue. While the terminal's output is suspended, the queue fills up and the polling thread waits.
    private static final int EVENTS_MAX = 8;

    private final StatusPoller poller;
    private final UsagePoller usagePoller;
    private final Cluster cluster;
    private final Duration interval;
    private final TextStyle style;
    private final LinkedBlockingQueue<TopEvent> events = new LinkedBlockingQueue<>(EVENTS_MAX);
    private final ChangeTracker tracker = new ChangeTracker();
    private final Map<TopView, UsagePanel> usage = new EnumMap<>(TopView.class);
    private boolean showsNames;
    private Frame live = Frame.EMPTY;
    private ViewState state = ViewState.START;
    private volatile @Nullable Screen screen;
    private volatile boolean stopped;
    /// The view that needs new data; that of the members while the screen is frozen.
    private volatile TopView polledView = TopView.MEMBERS;

    /// Results that request threads pass to the painting thread.
    private sealed interface TopEvent {
        record PollResult(Poll poll) implements TopEvent {}

        record UsageResult(TopView view, UsagePanel panel) implements TopEvent {}

        record TransferResult(String text) implements TopEvent {}

        record RequestThreadFailure(RuntimeException cause) implements TopEvent {}
    }

    public Top(StatusPoller poller, Cluster cluster, Duration interval, boolean colour, boolean ascii) {
        this.poller = poller;
        this.usagePoller = new UsagePoller(cluster, interval, System::nanoTime);
        this.cluster = cluster;
        this.interval = interval;
        this.style = new TextStyle(colour, ascii);
    }

    /// Selects the view for [#run] and [#once].
    public void select(TopView view) {
        state = state.show(view);
    }

    /// Shows the members' names instead of long ids. Programs that read the output expect ids.
    public void showNames() {
        showsNames = true;
    }

    private MemberNames names() {
        return showsNames ? poller.names() : Frame.NO_NAMES;
    }

    /// Prints the data of one view as JSON, or that of all views if `view` is null.
    public void json(@Nullable TopView view, LineOutput out) throws RequestException {
        out.json(view == null ? TopReport.ofAllViews(poller, usagePoller) : TopReport.of(view, poller, usagePoller));
    }

    /// Prints one complete frame, with rates measured over one interval.
    public void once(LineOutput out) throws RequestException {
        if (state.view() != TopView.MEMBERS) {
            print(usagePoller.fetch(state.view()).lines(style, ONCE_COLUMNS, names()), out);
            return;
        }
        tracker.add(poller.poll());
        LockSupport.parkNanos(interval.toNanos());
        Frame frame = new Frame(tracker.add(poller.poll()).rows(), usage, names());
        print(Painter.paintFullHeight(frame, style, ONCE_COLUMNS, DurationText.exact(interval)), out);
    }

    private void print(List<AttributedString> lines, LineOutput out) {
        lines.forEach(line -> out.line(style.colour() ? line.toAnsi() : line.toString().stripTrailing()));
    }

    /// Shows the view until the user quits, or [#stop] or [#restore] is called.
    public void run(Terminal terminal) throws IOException {
        ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
        try (Screen openScreen = new Screen(terminal, this::stop)) {
            screen = openScreen;
            executor.execute(this::pollLoop);
            executor.execute(this::usageLoop);
            show(openScreen, new Keyboard(terminal), executor);
        } finally {
            executor.shutdownNow();
        }
    }

    /// Quits as if the user had pressed `q`. If the view has not started yet, it quits as soon as it starts.
    public void stop() {
        stopped = true;
    }

    /// Restores the terminal if the view has taken it over.
    public void restore() {
        Screen openScreen = screen;
        if (openScreen != null) {
            openScreen.close();
        }
    }

    private void show(Screen openScreen, Keyboard keyboard, ExecutorService executor) throws IOException {
        boolean changed = true;
        while (!stopped) {
            polledView = state.frozen() == null ? state.view() : TopView.MEMBERS;
            changed |= readEvents() | openScreen.refresh();
            if (changed) {
                paint(openScreen);
            }
            Key key = keyboard.next(KEY_WAIT_MILLIS);
            changed = key != null;
            if (key != null && !handle(key, openScreen, executor)) {
                return;
            }
        }
    }

    private void paint(Screen openScreen) {
        Painter painter = new Painter(style, openScreen.columns(), openScreen.rows(), DurationText.exact(usagePoller.period(state.view())));
        Frame frame = visibleFrame();
        state = painter.clampScroll(frame, state);
        openScreen.show(painter.paint(frame, state));
    }

    private Frame visibleFrame() {
        Frame frozen = state.frozen();
        return frozen != null ? frozen : new Frame(live.rows(), usage, names());
    }

    private boolean readEvents() {
        boolean hadEvents = false;
        for (TopEvent next = events.poll(); next != null; next = events.poll()) {
            hadEvents = true;
            switch (next) {
                case TopEvent.PollResult(Poll poll) -> live = tracker.add(poll);
                case TopEvent.UsageResult(TopView view, UsagePanel panel) -> usage.put(view, panel);
                case TopEvent.TransferResult(String text) -> state = state.withMessage(text);
                case TopEvent.RequestThreadFailure(RuntimeException cause) -> throw cause;
            }
        }
        return hadEvents;
    }

    /// @return false if the user quits
    private boolean handle(Key key, Screen openScreen, ExecutorService executor) {
        Controls.KeyPressResult result = Controls.press(key, state, visibleFrame());
        state = result.state();
        switch (result.action()) {
            case UserAction.Stay _ -> {}
            case UserAction.Quit _ -> {
                return false;
            }
            case UserAction.Redraw _ -> openScreen.redraw();
            case UserAction.TransferLeader(long to) -> executor.execute(() -> transfer(to));
        }
        return true;
    }

    private void transfer(long to) {
        try {
            TransferResponse answer = new MemberClient(cluster).transfer(to);
            publish(new TopEvent.TransferResult(MemberIds.member(answer.leader()) + " leads term " + answer.term()));
        } catch (RequestException e) {
            publish(new TopEvent.TransferResult(e.problem().code() + ": " + e.problem().detail() + "; " + e.problem().next()));
        } catch (RuntimeException e) {
            publish(new TopEvent.RequestThreadFailure(e));
        }
    }

    private void publish(TopEvent item) {
        try {
            events.put(item);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void pollLoop() {
        try {
            long dueNanos = System.nanoTime();
            while (!Thread.currentThread().isInterrupted()) {
                publish(new TopEvent.PollResult(poller.poll()));
                dueNanos = Math.max(dueNanos + interval.toNanos(), System.nanoTime());
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
        } catch (RuntimeException e) {
            publish(new TopEvent.RequestThreadFailure(e));
        }
    }

    /// Has its own thread, so that a slow response does not delay the status of the members.
    private void usageLoop() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                TopView view = polledView;
                UsagePanel panel = usagePoller.poll(view);
                if (panel != null) {
                    publish(new TopEvent.UsageResult(view, panel));
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(KEY_WAIT_MILLIS));
            }
        } catch (RuntimeException e) {
            publish(new TopEvent.RequestThreadFailure(e));
        }
    }
}
