package dev.raftd.server.network.net;

import dev.raftd.api.ClientId;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.memory.Budgets;
import dev.raftd.server.base.memory.ClientMemory;
import dev.raftd.server.base.memory.FairQueue;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Counts client connections, in total and per client address. Thread-safe.
///
/// A connection beyond a limit may send one diagnostic request, so that an operator can find out which clients use up the limit. Only a few
/// such connections are allowed, and a new one evicts the oldest.
public final class ConnectionLimits {
    private static final int OVER_LIMIT_MAX = 64;
    /// The heap that an idle connection takes.
    private static final int CLEAR_TEXT_BYTES = 7 << 10;
    private static final int TLS_BYTES = 14 << 10;

    private final HttpConfig.Connections limits;
    private final Budget bodyBytes;
    private final FairQueue arriving;
    private final Budget windowBytes;
    private final ClientMemory memory;
    private final Budget total;
    private final AtomicBoolean lackedMemory = new AtomicBoolean();
    private final Map<InetAddress, Integer> perAddress = new ConcurrentHashMap<>();
    /// Connections beyond the limits, oldest first.
    private final LinkedHashSet<Runnable> overLimit = new LinkedHashSet<>();

    public ConnectionLimits(HttpConfig.HttpLimits limits, Budgets budgets) {
        this.limits = limits.connections();
        total = budgets.count("connections", limits.connections().max());
        bodyBytes = budgets.bytes("incomplete_requests", 2L * limits.sizes().bufferedBytesMax());
        Budget invited = budgets.bytes("arriving_requests", Math.max(1, bodyBytes.max() / 4));
        arriving = new FairQueue(invited, invited.max(), limits.times().client().queueTimeout(), System::nanoTime);
        // not one of the reported budgets, because a full one refuses nothing
        windowBytes = new Budget(invited.max());
        memory = budgets.clients();
    }

    /// The bytes of requests that are incomplete, or wait for their start.
    public Budget bodyBytes() {
        return bodyBytes;
    }

    /// Decides which incomplete requests may send their remaining bytes.
    public FairQueue arriving() {
        return arriving;
    }

    /// The part of [#bodyBytes] that HTTP/2 connections may fill without asking, beyond their default windows.
    public Budget windowBytes() {
        return windowBytes;
    }

    public ClientMemory memory() {
        return memory;
    }

    public long count() {
        return total.used();
    }

    /// A counted connection.
    ///
    /// @param limitError the error message if a limit is exceeded, otherwise null
    /// @param release    called once when the connection is closed
    public record ConnectionSlot(@Nullable String limitError, Runnable release) {}

    /// @param evict closes the connection to make room for a newer one
    public ConnectionSlot enter(Runnable evict, Channel channel, ClientId client, long connection) {
        // a Unix domain socket has no IP address
        InetAddress address = channel.remoteAddress() instanceof InetSocketAddress remote
                ? remote.getAddress()
                : InetAddress.getLoopbackAddress();
        String limitError = tryCount(address);
        if (limitError == null) {
            int bytes = channel.pipeline().get(SslHandler.class) == null ? CLEAR_TEXT_BYTES : TLS_BYTES;
            ClientMemory.Holding holding = memory.tryHoldConnection(client, connection, bytes, () -> closeAtOnce(channel));
            if (holding != null) {
                return new ConnectionSlot(null, () -> {
                    holding.release();
                    leave(address);
                });
            }
            leave(address);
            lackedMemory.set(true);
            limitError = memory.refusal();
        }
        Runnable evicted = null;
        synchronized (overLimit) {
            overLimit.add(evict);
            if (overLimit.size() > OVER_LIMIT_MAX) {
                evicted = overLimit.removeFirst();
            }
        }
        if (evicted != null) {
            evicted.run();
        }
        return new ConnectionSlot(limitError, () -> {
            synchronized (overLimit) {
                overLimit.remove(evict);
            }
        });
    }

    /// Bypasses the handlers, which would wait for open streams.
    private static void closeAtOnce(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            var _ = first.close();
        }
    }

    /// Counts a new connection, or returns the error message if it exceeds a limit.
    private @Nullable String tryCount(InetAddress address) {
        if (!total.tryAcquire(1)) {
            return totalLimitError();
        }
        if (perAddress.merge(address, 1, Integer::sum) > limits.perAddressMax()) {
            leave(address);
            return addressLimitError(address);
        }
        return null;
    }

    /// The error that new connections receive now, from at least one address; empty if there is room for them.
    public Optional<String> reachedLimit() {
        if (lackedMemory.getAndSet(false)) {
            return Optional.of(memory.refusal());
        }
        return total.used() >= limits.max()
                ? Optional.of(totalLimitError())
                : perAddress.entrySet().stream().filter(e -> e.getValue() >= limits.perAddressMax()).findAny()
                        .map(e -> addressLimitError(e.getKey()));
    }

    private String totalLimitError() {
        return "this member already has " + limits.max() + " client connections, which is the limit";
    }

    private String addressLimitError(InetAddress address) {
        return address.getHostAddress() + " already has " + limits.perAddressMax() + " connections to this member, which is the limit";
    }

    private void leave(InetAddress address) {
        total.release(1);
        perAddress.computeIfPresent(address, (a, n) -> n == 1 ? null : n - 1);
    }
}
