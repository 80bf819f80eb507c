package dev.raftd.it.campaign;

import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/// Clients that write continuously to the members of a cluster.
final class WriteLoad implements AutoCloseable {
    private static final String VALUE = "x".repeat(20_000);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int FULL_CLIENTS = 8;

    private final AtomicBoolean stopped = new AtomicBoolean();
    private final Thread[] clients;
    private final long pauseNanos;

    private WriteLoad(List<Host> hosts, long pauseNanos) {
        this.pauseNanos = pauseNanos;
        clients = hosts.stream().map(host -> Thread.ofVirtual().start(() -> write(host))).toArray(Thread[]::new);
    }

    /// A client of each member that pauses after each write.
    static WriteLoad moderate(List<Host> hosts) {
        return new WriteLoad(hosts, PAUSE_NANOS);
    }

    /// Several clients of each member that write without pauses.
    static WriteLoad full(List<Host> hosts) {
        return new WriteLoad(Collections.nCopies(FULL_CLIENTS, hosts).stream().flatMap(List::stream).toList(), 0);
    }

    private void write(Host host) {
        String client = "load-" + host.id + "-" + Thread.currentThread().threadId() + "-";
        for (int i = 0; !stopped.get(); i++) {
            try {
                host.member.put("load-" + host.id, VALUE, client + i);
            } catch (IOException e) {
                // caused by the fault
            } catch (InterruptedException e) {
                return;
            }
            LockSupport.parkNanos(pauseNanos);
        }
    }

    @Override
    public void close() {
        stopped.set(true);
        Arrays.stream(clients).forEach(Thread::interrupt);
    }
}
