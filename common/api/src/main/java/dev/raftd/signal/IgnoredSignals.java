package dev.raftd.signal;

import dev.raftd.system.OperatingSystem;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.HexFormat;

/// Undoes an inherited "ignore" of SIGINT and SIGTERM. A script sets it for SIGINT when it starts a program with `&`, and the JVM then
/// refuses every handler. SIGHUP stays as it is, for `nohup`. Thread-safe.
public final class IgnoredSignals {
    /// With this system property, ignored signals stay ignored.
    public static final String KEEP_PROPERTY = "raftd.keepIgnoredSignals";
    private static final String FIELD = "SigIgn:\t";
    private static final int MASK_DIGITS = 16;
    private static final long SIG_DFL = 0;
    private static final int SIGNAL_STATUS = 128;

    private IgnoredSignals() {}

    /// Makes both signals start the JVM's shutdown, as they usually do. Does not change a signal that has a handler.
    public static synchronized void restore() {
        long mask = Boolean.getBoolean(KEEP_PROPERTY) ? 0 : ignoredMask();
        restore(mask, "INT", 2);
        restore(mask, "TERM", 15);
    }

    /// Reading this file is much faster than the first call of the C library.
    private static long ignoredMask() {
        String status = OperatingSystem.CURRENT.kernelFile("/proc/self/status");
        int field = status.indexOf(FIELD);
        int start = field + FIELD.length();
        return field < 0 ? 0 : HexFormat.fromHexDigitsToLong(status, start, start + MASK_DIGITS);
    }

    @SuppressWarnings("restricted") // only the C library can reset a signal
    private static void restore(long ignoredMask, String name, int number) {
        if ((ignoredMask & (1L << (number - 1))) == 0) {
            return;
        }
        try {
            // by reflection, because the compiler's warning about these classes cannot be suppressed
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            MethodHandle exit = MethodHandles.lookup().findStatic(System.class, "exit", MethodType.methodType(void.class, int.class));
            Object shutdown = MethodHandleProxies.asInterfaceInstance(handler,
                    MethodHandles.dropArguments(MethodHandles.insertArguments(exit, 0, SIGNAL_STATUS + number), 0, signal));
            Linker linker = Linker.nativeLinker();
            linker.downcallHandle(linker.defaultLookup().findOrThrow("signal"),
                    FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG)).invoke(number, SIG_DFL);
            signal.getMethod("handle", signal, handler).invoke(null, signal.getConstructor(String.class).newInstance(name), shutdown);
        } catch (Throwable e) {
            System.err.println("warning: cannot handle SIG" + name + ": " + e);
        }
    }
}
