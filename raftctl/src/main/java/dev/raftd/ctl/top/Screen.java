package dev.raftd.ctl.top;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jline.terminal.Attributes;
import org.jline.terminal.Attributes.LocalFlag;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.Terminal.Signal;
import org.jline.terminal.Terminal.SignalHandler;
import org.jline.utils.AttributedString;
import org.jline.utils.Display;
import org.jline.utils.InfoCmp.Capability;

/// Takes over the whole terminal, writes only what changed since the previous frame, and restores the terminal at the end.
///
/// [#close] may be called repeatedly and from any thread; all other methods are confined to one thread.
final class Screen implements AutoCloseable {
    /// Limits the wait in [#close]: a terminal whose output is suspended must not keep the process from exiting.
    private static final long CLOSE_WAIT_MILLIS = 1000;
    /// Ends a synchronized update. Terminals show nothing until they receive this sequence, which the display may not
    /// have sent after a failure.
    private static final String END_SYNCHRONIZED_UPDATE = "\u001b[?2026l";

    private final Terminal terminal;
    private final Display display;
    private final Attributes previousAttributes;
    private final SignalHandler previousIntHandler;
    private final SignalHandler previousWinchHandler;
    private final SignalHandler previousContHandler;
    private final AtomicBoolean needsRedraw = new AtomicBoolean();
    private final ReentrantLock lock = new ReentrantLock();
    private boolean restored;
    private Size size;

    /// @param onInterrupt handles a Ctrl-C that arrives as a signal because it was typed before raw mode was enabled
    Screen(Terminal terminal, Runnable onInterrupt) {
        this.terminal = terminal;
        display = new Display(terminal, true);
        previousAttributes = terminal.getAttributes();
        size = sizeOf(terminal);
        previousIntHandler = terminal.handle(Signal.INT, _ -> onInterrupt.run());
        previousWinchHandler = terminal.handle(Signal.WINCH, _ -> needsRedraw.set(true));
        previousContHandler = terminal.handle(Signal.CONT, _ -> needsRedraw.set(true));
        enter();
    }

    /// Turns on raw mode, in which Ctrl-C is an ordinary key.
    private void enter() {
        terminal.enterRawMode();
        Attributes attributes = new Attributes(terminal.getAttributes());
        attributes.setLocalFlag(LocalFlag.ISIG, false);
        terminal.setAttributes(attributes);
        terminal.puts(Capability.enter_ca_mode);
        terminal.puts(Capability.cursor_invisible);
        terminal.puts(Capability.keypad_xmit);
        display.resize(size);
        display.clear();
    }

    /// Size of the terminal, 80x24 if it is unknown.
    private static Size sizeOf(Terminal terminal) {
        Size reported = terminal.getSize();
        return reported.getColumns() > 0 && reported.getRows() > 0 ? reported : Size.of(80, 24);
    }

    int columns() {
        return size.getColumns();
    }

    int rows() {
        return size.getRows();
    }

    /// Returns true if the whole screen must be painted again, because the size or the contents may have changed.
    boolean refresh() {
        if (!needsRedraw.getAndSet(false)) {
            return false;
        }
        redraw();
        return true;
    }

    void redraw() {
        lock.lock();
        try {
            if (!restored) {
                size = sizeOf(terminal);
                display.resize(size);
                display.clear();
            }
        } finally {
            lock.unlock();
        }
    }

    void show(List<AttributedString> lines) {
        lock.lock();
        try {
            if (!restored) {
                display.update(lines, 0);
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        try {
            if (!lock.tryLock(CLOSE_WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        try {
            if (!restored) {
                leave();
            }
            restored = true;
        } finally {
            lock.unlock();
        }
    }

    private void leave() {
        terminal.writer().write(END_SYNCHRONIZED_UPDATE);
        terminal.puts(Capability.exit_attribute_mode);
        terminal.puts(Capability.keypad_local);
        terminal.puts(Capability.cursor_normal);
        terminal.puts(Capability.exit_ca_mode);
        terminal.flush();
        terminal.setAttributes(previousAttributes);
        terminal.handle(Signal.INT, previousIntHandler);
        terminal.handle(Signal.WINCH, previousWinchHandler);
        terminal.handle(Signal.CONT, previousContHandler);
    }
}
