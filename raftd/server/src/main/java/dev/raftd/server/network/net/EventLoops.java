package dev.raftd.server.network.net;

import dev.raftd.server.base.reply.Uncaught;
import dev.raftd.server.replica.host.WakeUpBatch;
import dev.raftd.system.OperatingSystem;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Creates the event loops of the client port and the peer port. They read all ready sockets in one [WakeUpBatch], and then wake
/// the raft loop.
public final class EventLoops {
    /// By default, Netty runs queued tasks for up to a second before it reads from the sockets, which would delay new requests.
    private static final long TASKS_MILLIS_MAX = 5;

    private EventLoops() {}

    /// Why the event loops cannot use epoll; null if they can, or if the system has none. They then use the JDK's slower selector.
    public static @Nullable String whyNotNative() {
        Throwable cause = OperatingSystem.CURRENT.hasEpoll() ? Epoll.unavailabilityCause() : null;
        while (cause != null && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause == null ? null : cause.toString();
    }

    public static EventLoopGroup create(String name, int threads) {
        IoHandlerFactory handlers = Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        return new MultiThreadIoEventLoopGroup(threads, new DefaultThreadFactory(name, true), handlers) {
            @Override
            protected IoEventLoop newChild(Executor executor, IoHandlerFactory factory, Object... args) {
                return new SingleThreadIoEventLoop(this, executor, factory, Integer.MAX_VALUE, RejectedExecutionHandlers.reject(),
                        TASKS_MILLIS_MAX) {
                    @Override
                    protected int runIo() {
                        try (WakeUpBatch _ = WakeUpBatch.open()) {
                            return super.runIo();
                        }
                    }

                    // Netty would only log the failure of a task, and would silently cancel a periodic one.
                    @Override
                    public void execute(Runnable task) {
                        super.execute(Uncaught.reporting(task));
                    }

                    @Override
                    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                        return super.schedule(Uncaught.reporting(task), delay, unit);
                    }

                    @Override
                    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long first, long period, TimeUnit unit) {
                        return super.scheduleAtFixedRate(Uncaught.reporting(task), first, period, unit);
                    }

                    @Override
                    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long pause, TimeUnit unit) {
                        return super.scheduleWithFixedDelay(Uncaught.reporting(task), first, pause, unit);
                    }
                };
            }
        };
    }
}
