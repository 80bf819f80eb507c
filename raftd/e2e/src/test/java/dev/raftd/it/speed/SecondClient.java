package dev.raftd.it.speed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.protocol.etcd.EtcdApi.PutRequest;
import io.grpc.Status;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Puts once a second on a connection of its own, because a real cluster has more than one client.
final class SecondClient implements AutoCloseable {
    static final PutRequest PUT = Flood.put("second/key", 256);

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Client client;

    /// Returns after the first put.
    SecondClient(Server member) {
        client = new Client(member.port, "second");
        assertThat(client.call(Client.PUT, PUT).hasHeader()).isTrue();
        var _ = thread.scheduleAtFixedRate(this::put, 1, 1, TimeUnit.SECONDS);
    }

    private void put() {
        var _ = client.start(Client.PUT, PUT).exceptionally(failure -> {
            if (!thread.isShutdown()) {
                System.out.println("a put of the second client failed: " + Status.fromThrowable(failure).getDescription());
            }
            return null;
        });
    }

    @Override
    public void close() {
        thread.close();
        client.close();
    }
}
