package dev.raftd.it.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.protocol.etcd.EtcdApi.HealthCheckResponse.ServingStatus;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Watches during failures of members.
@Tag("full")
@Tag("soak-faults")
final class WatchIT {
    private static final int PUTS = 20;
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    /// Records the revisions of the events and the final error.
    private static final class Events implements StreamObserver<EtcdApi.WatchResponse> {
        private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

        @Override
        public void onNext(EtcdApi.WatchResponse response) {
            if (response.getCreated()) {
                received.add("created");
            }
            response.getEventsList().forEach(event -> received.add(Long.toString(event.getKv().getModRevision())));
        }

        @Override
        public void onError(Throwable t) {
            Status status = Status.fromThrowable(t);
            received.add(status.getCode() + ": " + status.getDescription());
        }

        @Override
        public void onCompleted() {
            received.add("completed");
        }

        String next() throws InterruptedException {
            return String.valueOf(received.poll(60, TimeUnit.SECONDS));
        }
    }

    private static long put(EtcdClient client) throws InterruptedException {
        return client.call(Method.PUT, EtcdApi.PutRequest.newBuilder().setKey(KEY).build(), EtcdApi.PutResponse.class).getHeader()
                .getRevision();
    }

    @Test
    @Timeout(300)
    void watchesContinueWithANewLeaderAndEndWithoutALeader(@TempDir Path dir) throws Exception {
        try (RealCluster cluster = new RealCluster(dir, 3)) {
            Member leader = cluster.awaitLeader();
            List<Member> followers = cluster.members().stream().filter(m -> m != leader).toList();
            try (EtcdClient first = new EtcdClient("first", followers.getFirst().clientPort());
                    EtcdClient second = new EtcdClient("second", followers.getLast().clientPort())) {
                List<Events> watches = new ArrayList<>();
                for (EtcdClient client : List.of(first, second)) {
                    Events events = new Events();
                    watches.add(events);
                    client.watchWithLeader(events).onNext(EtcdApi.WatchRequest.newBuilder()
                            .setCreateRequest(EtcdApi.WatchCreateRequest.newBuilder().setKey(KEY)).build());
                    assertThat(events.next()).isEqualTo("created");
                }
                List<String> revisions = new ArrayList<>();
                for (int i = 0; i < PUTS; i++) {
                    if (i == PUTS / 2) {
                        leader.kill();
                        cluster.awaitLeader();
                    }
                    revisions.add(Long.toString(put(i % 2 == 0 ? first : second)));
                }
                for (Events events : watches) {
                    for (String revision : revisions) {
                        assertThat(events.next()).isEqualTo(revision);
                    }
                }
                followers.getLast().kill();
                assertThat(watches.getFirst().next()).isEqualTo("UNAVAILABLE: etcdserver: no leader");
                assertThatThrownBy(() -> put(first)).hasMessageEndingWith("UNAVAILABLE: etcdserver: request timed out");
                assertThat(first.watchHealth().next().getStatus()).as("without a leader").isEqualTo(ServingStatus.SERVING);
            }
        }
    }
}
