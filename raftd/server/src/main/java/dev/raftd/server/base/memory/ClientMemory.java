package dev.raftd.server.base.memory;

import dev.raftd.Invariant;
import dev.raftd.api.ClientId;
import dev.raftd.api.ClientRoom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The heap for what clients keep open: connections, calls and watches. It also has the shares that the store does not use now, see
/// [MemoryPlan#clientBytes]. Thread-safe.
///
/// The more a client holds, the earlier it is refused, so the last room stays for the others:
///
///     up to  88 %   streams and watches of a heavy connection of a heavy client
///            92 %   those for which only one of the two is heavy
///            94 %   connections of a heavy address; short calls of a busy connection, once such calls take 1 %
///            96 %   other streams and watches
///            98 %   other connections
///           100 %   other short calls
public final class ClientMemory {
    private static final Logger LOG = LoggerFactory.getLogger(ClientMemory.class);
    private static final int STREAM_PERCENT = 96;
    private static final int CONNECTION_PERCENT = 98;
    private static final int BUSY_CALL_PERCENT = 94;
    private static final int HEAVY_PENALTY_PERCENT = 4;
    /// A client or a connection is heavy above these fractions of the limit.
    private static final int HEAVY_CLIENT_DIVISOR = 8;
    private static final int HEAVY_CONNECTION_DIVISOR = 256;
    private static final int BUSY_CALLS = 16;

    private enum Kind {
        CONNECTION,
        STREAM,
        WATCH
    }

    /// What a client or a connection holds.
    private static final class Account {
        private long bytes;
        private long connectionBytes;
        private int connections;
        private int streams;
        private int watches;
        private @Nullable Runnable close;

        void add(Kind kind, long size, int sign) {
            bytes += sign * size;
            switch (kind) {
                case CONNECTION -> {
                    connections += sign;
                    connectionBytes += sign * size;
                }
                case STREAM -> streams += sign;
                case WATCH -> watches += sign;
            }
            Invariant.check(bytes >= connectionBytes && connectionBytes >= 0, "a client holds %d bytes, %d of them for connections", bytes,
                    connectionBytes);
        }
    }

    private static final Account NOTHING = new Account();

    private final Budget budget;
    private final Budget calls;
    private final Map<ClientId, Account> byClient = new HashMap<>();
    private final Map<Long, Account> byConnection = new HashMap<>();
    /// Everything except the calls that end by themselves.
    private volatile long heldBytes;

    ClientMemory(Budgets budgets) {
        long bytesMax = budgets.plan().clientBytes(0);
        calls = budgets.count("calls", bytesMax / MemoryPlan.CALL_BYTES);
        budget = budgets.add("clients", "bytes", new Budget(bytesMax, () -> calls.used() * MemoryPlan.CALL_BYTES));
    }

    public Budget budget() {
        return budget;
    }

    /// The message for a connection, a stream or a watch that was refused.
    public String refusal() {
        return "connections and watches are close to this member's memory limit of " + (budget.max() >> 20)
                + " MiB; close some, or use another member; 'raftctl why' names the client that holds the most";
    }

    /// Counts a gRPC call until [#removeCall].
    ///
    /// @param shortCalls the open calls of its connection that end by themselves
    public boolean tryAddCall(int shortCalls) {
        boolean isBurst = shortCalls > BUSY_CALLS && budget.used() - heldBytes > budget.max() / 100;
        return hasRoom(MemoryPlan.CALL_BYTES, isBurst ? BUSY_CALL_PERCENT : 100) && calls.tryAcquire(1);
    }

    public void removeCall() {
        calls.release(1);
    }

    /// @param close closes the connection if the store needs its memory; must not block
    /// @return null if there is no room
    public synchronized @Nullable Holding tryHoldConnection(ClientId address, long connection, long bytes, Runnable close) {
        if (!hasRoom(bytes, CONNECTION_PERCENT - penalty(byClient.getOrDefault(address, NOTHING).connectionBytes, HEAVY_CLIENT_DIVISOR))) {
            return null;
        }
        Holding holding = new Holding(Kind.CONNECTION, address, connection, bytes);
        // the HTTP requests on an HTTP/2 connection count as further connections
        holding.ofConnection.close = Objects.requireNonNullElse(holding.ofConnection.close, close);
        return holding;
    }

    /// Lets a counted call stay open for an unlimited time.
    ///
    /// @return null if there is no room
    public @Nullable Holding tryHoldStream(ClientId client, long connection) {
        return tryHold(Kind.STREAM, client, connection, MemoryPlan.CALL_BYTES);
    }

    /// @return null if there is no room
    public @Nullable Holding tryHoldWatch(ClientId client, long connection, long bytes) {
        return tryHold(Kind.WATCH, client, connection, bytes);
    }

    private synchronized @Nullable Holding tryHold(Kind kind, ClientId client, long connection, long bytes) {
        int percent = STREAM_PERCENT - penalty(byClient.getOrDefault(client, NOTHING).bytes, HEAVY_CLIENT_DIVISOR)
                - penalty(byConnection.getOrDefault(connection, NOTHING).bytes, HEAVY_CONNECTION_DIVISOR);
        return hasRoom(bytes, percent) ? new Holding(kind, client, connection, bytes) : null;
    }

    private int penalty(long bytes, int heavyDivisor) {
        return bytes > budget.max() / heavyDivisor ? HEAVY_PENALTY_PERCENT : 0;
    }

    private boolean hasRoom(long bytes, int percent) {
        boolean fits = budget.used() + bytes <= budget.max() / 100 * percent;
        if (!fits) {
            budget.refused();
        }
        return fits;
    }

    /// The memory of one connection, stream or watch.
    public final class Holding {
        private final Kind kind;
        private final ClientId client;
        private final long connection;
        private final Account ofClient;
        private final Account ofConnection;
        private final long bytes;
        private boolean isReleased;

        private Holding(Kind kind, ClientId client, long connection, long bytes) {
            this.kind = kind;
            this.client = client;
            this.connection = connection;
            this.bytes = bytes;
            ofClient = byClient.computeIfAbsent(client, _ -> new Account());
            ofConnection = byConnection.computeIfAbsent(connection, _ -> new Account());
            count(1);
        }

        @SuppressWarnings("NonAtomicVolatileUpdate") // under the lock
        private void count(int sign) {
            ofClient.add(kind, bytes, sign);
            ofConnection.add(kind, bytes, sign);
            heldBytes += sign * bytes;
            // a stream is already counted as a call
            budget.acquireAnyway(kind == Kind.STREAM ? 0 : sign * bytes);
        }

        /// @return false if it was released before
        public boolean release() {
            synchronized (ClientMemory.this) {
                if (isReleased) {
                    return false;
                }
                isReleased = true;
                count(-1);
                if (ofClient.bytes == 0) {
                    byClient.remove(client);
                }
                if (ofConnection.bytes == 0) {
                    byConnection.remove(connection);
                }
                return true;
            }
        }
    }

    /// Sets the limit. If clients hold more than that, closes the connections that hold the most.
    public void resize(long bytesMax) {
        budget.resize(bytesMax);
        List<Runnable> surplus = takeSurplus(bytesMax);
        if (!surplus.isEmpty()) {
            LOG.warn("closing the client connections that hold the most memory ({}), because the store leaves them only {} MiB; "
                    + "set a larger heap with RAFTD_JAVA_OPTS=-Xmx...", surplus.size(), bytesMax >> 20);
            surplus.forEach(Runnable::run);
        }
    }

    private synchronized List<Runnable> takeSurplus(long bytesMax) {
        if (heldBytes <= bytesMax / 100 * CONNECTION_PERCENT) {
            return List.of();
        }
        List<Account> open = byConnection.values().stream().filter(account -> account.close != null)
                .sorted(Comparator.comparingLong(account -> -account.bytes)).toList();
        long left = open.stream().mapToLong(account -> account.bytes).sum();
        List<Runnable> surplus = new ArrayList<>();
        for (Account account : open) {
            if (left <= bytesMax / 100 * BUSY_CALL_PERCENT) {
                break;
            }
            left -= account.bytes;
            surplus.add(Objects.requireNonNull(account.close));
            account.close = null;
        }
        return List.copyOf(surplus);
    }

    /// The closest of this limit and the limits on the number of connections.
    public synchronized ClientRoom room(long member, int connectionsMax, int perAddressMax) {
        long connections = byClient.values().stream().mapToLong(account -> account.connections).sum();
        ClientRoom.Holder address = largest(account -> account.connections);
        return Collections.max(
                List.of(new ClientRoom(member, ClientRoom.MEMORY, heldBytes, budget.max(), largest(account -> account.bytes)),
                        new ClientRoom(member, ClientRoom.CONNECTIONS, connections, connectionsMax, address),
                        new ClientRoom(member, ClientRoom.PER_ADDRESS, address == null ? 0 : address.connections(), perAddressMax,
                                address)),
                Comparator.comparingInt(ClientRoom::percent));
    }

    private ClientRoom.@Nullable Holder largest(ToLongFunction<Account> size) {
        return byClient.entrySet().stream().max(Map.Entry.comparingByValue(Comparator.comparingLong(size)))
                .map(e -> new ClientRoom.Holder(e.getKey(), e.getValue().connections, e.getValue().streams, e.getValue().watches))
                .orElse(null);
    }
}
