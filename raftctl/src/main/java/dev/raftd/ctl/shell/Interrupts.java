package dev.raftd.ctl.shell;

import dev.raftd.signal.IgnoredSignals;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jline.terminal.Terminal;
import org.jline.terminal.Terminal.Signal;
import org.jline.utils.Signals;

/// A stack of actions for Ctrl-C. Only the most recently registered one runs. Thread-safe.
public final class Interrupts {
    private final ConcurrentLinkedDeque<Runnable> actions = new ConcurrentLinkedDeque<>();
    private final InterruptSource source;

    /// Where interrupts come from, such as SIGINT.
    @FunctionalInterface
    public interface InterruptSource {
        /// Runs the action on each interrupt until the registration is closed.
        Registration register(Runnable action);
    }

    public interface Registration extends AutoCloseable {
        @Override
        void close();
    }

    public Interrupts(InterruptSource source) {
        this.source = source;
    }

    /// Runs the action whenever the process receives the signal, until the registration is closed.
    public static Registration onSignal(Signal signal, Runnable action) {
        IgnoredSignals.restore();
        Object previous = Signals.register(signal.name(), action);
        return () -> Signals.unregister(signal.name(), previous);
    }

    /// Runs the action on SIGTERM and SIGHUP instead of terminating the process, until the registration is closed. Under `nohup`, SIGHUP
    /// stays ignored.
    public static Registration onTermination(Runnable action) {
        IgnoredSignals.restore();
        Object previous = Signals.register("TERM", action);
        Object previousHangUp = Signals.register("HUP", action);
        return () -> {
            Signals.unregister("HUP", previousHangUp);
            Signals.unregister("TERM", previous);
        };
    }

    /// Forwards the signal to the terminal's current handler. JLine could do this itself, but it briefly restores the process's previous
    /// handler at the start and end of each line, and a Ctrl-C at that moment would end the process.
    public static Registration forward(Signal signal, Terminal terminal) {
        return onSignal(signal, () -> terminal.raise(signal));
    }

    /// Routes interrupts to this action alone until the registration is closed.
    public Registration on(Runnable action) {
        actions.addLast(action);
        Registration registration = source.register(this::fire);
        return () -> {
            registration.close();
            actions.removeLastOccurrence(action);
        };
    }

    void fire() {
        Runnable action = actions.peekLast();
        if (action != null) {
            action.run();
        }
    }
}
