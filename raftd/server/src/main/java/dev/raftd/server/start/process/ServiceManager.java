package dev.raftd.server.start.process;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/// Reports the process's state to systemd, as a unit with `Type=notify` expects. Does nothing unless `NOTIFY_SOCKET` is set.
///
/// The JDK has no datagram sockets of the Unix domain, so this calls the C library.
public final class ServiceManager {
    private static final short AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;
    private static final int MSG_DONTWAIT = 0x40;
    private static final int PATH_BYTES_MAX = 108;
    /// systemd drops a message of more than 4,096 bytes.
    private static final int STATUS_CHARS_MAX = 1_000;

    private static String status = "";
    private static boolean isEnding;

    private ServiceManager() {}

    /// Sets the line that `systemctl status` shows, unless the process is ending.
    public static synchronized void status(String text) {
        if (!isEnding && !text.equals(status)) {
            status = text;
            notify("STATUS=" + text.substring(0, Math.min(text.length(), STATUS_CHARS_MAX)).replace('\n', ' '));
        }
    }

    /// Like [#status], but the periodic reports of a member that is still running do not replace it.
    public static synchronized void finalStatus(String text) {
        isEnding = false;
        status(text);
        isEnding = true;
    }

    /// Asks for more time, because the unit's timeout is meant for an ordinary start.
    public static void extendStart() {
        notify("EXTEND_TIMEOUT_USEC=" + TimeUnit.MINUTES.toMicros(15));
    }

    /// @param state such as `READY=1`
    public static void notify(String state) {
        String socket = System.getenv("NOTIFY_SOCKET");
        if (socket == null || socket.isEmpty()) {
            return;
        }
        try {
            send(socket, state);
        } catch (Throwable e) {
            LoggerFactory.getLogger(ServiceManager.class).warn("cannot send {} to systemd at NOTIFY_SOCKET={}: {}", state, socket,
                    e.getMessage());
        }
    }

    /// @param path starts with `@` for a socket in the abstract namespace
    private static void send(String path, String state) throws Throwable {
        byte[] name = path.getBytes(StandardCharsets.UTF_8);
        if (name.length >= PATH_BYTES_MAX) {
            throw new IOException("the path is too long");
        }
        name[0] = name[0] == '@' ? 0 : name[0];
        byte[] address = ByteBuffer.allocate(Short.BYTES + name.length).order(ByteOrder.nativeOrder()).putShort(AF_UNIX).put(name).array();
        byte[] message = state.getBytes(StandardCharsets.UTF_8);
        ValueLayout integer = ValueLayout.JAVA_INT;
        int descriptor = (int) function("socket", integer, integer, integer, integer).invoke((int) AF_UNIX, SOCK_DGRAM, 0);
        if (descriptor < 0) {
            throw new IOException("no socket can be opened");
        }
        try (Arena memory = Arena.ofConfined()) {
            long sent = (long) function("sendto", ValueLayout.JAVA_LONG, integer, ValueLayout.ADDRESS, ValueLayout.JAVA_LONG, integer,
                    ValueLayout.ADDRESS, integer).invoke(descriptor, memory.allocateFrom(ValueLayout.JAVA_BYTE, message),
                            (long) message.length,
                            MSG_DONTWAIT, memory.allocateFrom(ValueLayout.JAVA_BYTE, address), address.length);
            if (sent < 0) {
                throw new IOException("the socket does not accept the message");
            }
        } finally {
            function("close", integer, integer).invoke(descriptor);
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(String name, ValueLayout result, ValueLayout... parameters) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, parameters));
    }
}
