package dev.raftd.server.base.disk;

import dev.raftd.system.OperatingSystem;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.Charset;
import java.util.Arrays;

/// Recognizes the operating system's errors that storage handles specifically. Java only exposes an error's message, which the C library
/// translates into the user's language. This class therefore asks the C library for each error number's message and compares the
/// messages.
enum Errno {
    EPERM(1),
    EBUSY(16),
    ENOSPC(28),
    EROFS(30),
    EDQUOT(OperatingSystem.CURRENT.quotaErrno());

    private static final int TEXT_BYTES_MAX = 1024;

    private final String text;

    Errno(int number) {
        text = text(number);
    }

    /// Whether `reason`, the operating system's message in an exception, describes this error.
    boolean matches(String reason) {
        return text.equals(reason);
    }

    @SuppressWarnings("restricted")
    private static String text(int number) {
        Linker linker = Linker.nativeLinker();
        MemorySegment strerror = linker.defaultLookup().findOrThrow("strerror");
        FunctionDescriptor signature = FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT);
        try {
            MemorySegment found = (MemorySegment) linker.downcallHandle(strerror, signature).invokeExact(number);
            return text(found.reinterpret(TEXT_BYTES_MAX));
        } catch (Throwable e) {
            throw new IllegalStateException("strerror failed", e);
        }
    }

    private static String text(MemorySegment found) {
        byte[] bytes = new byte[TEXT_BYTES_MAX];
        int size = 0;
        for (byte b = found.get(ValueLayout.JAVA_BYTE, 0); b != 0; b = found.get(ValueLayout.JAVA_BYTE, size)) {
            bytes[size++] = b;
        }
        return new String(Arrays.copyOf(bytes, size), Charset.forName(System.getProperty("sun.jnu.encoding")));
    }
}
