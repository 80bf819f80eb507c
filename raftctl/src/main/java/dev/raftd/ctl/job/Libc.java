package dev.raftd.ctl.job;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import dev.raftd.system.OperatingSystem;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;

/// The calls for processes that Java lacks.
final class Libc {
    private static final int PR_SET_CHILD_SUBREAPER = 36;
    private static final int WNOHANG = 1;
    private static final int SIGNAL_STATUS = 128;

    /// One signature serves all functions, because Java generates code for each signature.
    @SuppressWarnings("restricted")
    private static final MethodHandle CALL = Linker.nativeLinker()
            .downcallHandle(FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG));

    /// @param status as a shell reports it
    record Exit(long pid, int status) {}

    private Libc() {}

    /// Makes this process the parent of each descendant whose parent exits.
    ///
    /// @return false if the system cannot do that
    static boolean adoptOrphans() {
        return OperatingSystem.CURRENT.hasSubreapers() && call("prctl", PR_SET_CHILD_SUBREAPER, 1, 0) == 0;
    }

    static void leaveSession() {
        call("setsid", 0, 0, 0);
    }

    /// Waits until any child exits. Returns null if there is no child.
    static @Nullable Exit awaitChild() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment result = arena.allocate(JAVA_INT);
            int pid = call("waitpid", -1, result.address(), 0);
            int status = result.get(JAVA_INT, 0);
            int signal = status & 0x7f;
            return pid < 0 ? null : new Exit(pid, signal == 0 ? status >> 8 : SIGNAL_STATUS + signal);
        }
    }

    /// Removes the process if it is a child that has exited. Until then, it counts as alive.
    static void reap(long pid) {
        call("waitpid", pid, 0, WNOHANG);
    }

    private static int call(String function, long first, long second, long third) {
        try {
            return (int) CALL.invokeExact(Linker.nativeLinker().defaultLookup().findOrThrow(function), first, second, third);
        } catch (Throwable e) {
            throw new IllegalStateException(function + " failed", e);
        }
    }
}
