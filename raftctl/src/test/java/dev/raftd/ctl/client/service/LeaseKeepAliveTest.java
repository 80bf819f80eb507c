package dev.raftd.ctl.client.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.LeaseResponse;
import dev.raftd.api.Paths;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.MemberConnections;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class LeaseKeepAliveTest {
    /// The first renewal is due after 1.2 seconds, which leaves more than four for its retry.
    private static final LeaseResponse LEASE = new LeaseResponse("1a", 6, 5, List.of());
    private static final String RENEW = "POST " + Paths.LEASES + "/1a/" + Paths.KEEP_ALIVE;

    /// Completes with true at the first renewal, or with false if the lease is lost before it.
    private record FirstRenewal(AtomicBoolean isGranted, CompletableFuture<Boolean> succeeded) implements LeaseKeepAlive.Listener {
        @Override
        public void renewed(LeaseResponse lease, long safeUntilNanos) {
            if (isGranted.getAndSet(true)) {
                succeeded.complete(true);
            }
        }

        @Override
        public void lost(boolean isGone) {
            succeeded.complete(false);
        }
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void aRenewedLeaseIsLostIfWhatItProtectsIsGone() throws Exception {
        try (FakeMember member = new FakeMember(); MemberConnections connections = new MemberConnections()) {
            member.on("POST " + Paths.LEASES, new LeaseResponse("1a", 15, 15, List.of())).on(RENEW, LEASE);
            CompletableFuture<Boolean> isConfirmed = new CompletableFuture<>();
            try (LeaseKeepAlive lease = LeaseKeepAlive.grant(new Cluster(connections, List.of(member.endpoint()), Duration.ofSeconds(30)),
                    15,
                    new LeaseKeepAlive.Listener() {
                        @Override
                        public boolean isIntact(Cluster cluster) {
                            return false;
                        }

                        @Override
                        public void renewed(LeaseResponse renewed, long safeUntilNanos) {}

                        @Override
                        public void lost(boolean isGone) {
                            isConfirmed.complete(isGone);
                        }
                    })) {
                assertThat(isConfirmed.get()).isTrue();
                assertThat(lease.isLost()).isTrue();
            }
        }
    }

    @Test
    @Tag("full")
    @Tag("soak-deadlines")
    void keepsTheLeaseDuringAnElection() throws Exception {
        try (FakeMember member = new FakeMember(); MemberConnections connections = new MemberConnections()) {
            member.on("POST " + Paths.LEASES, LEASE).refuse(RENEW, ErrorCode.NO_LEADER, null).on(RENEW, LEASE);
            Cluster cluster = new Cluster(connections, List.of(member.endpoint()), Duration.ofSeconds(30));
            FirstRenewal renewal = new FirstRenewal(new AtomicBoolean(), new CompletableFuture<>());
            try (LeaseKeepAlive lease = LeaseKeepAlive.grant(cluster, LEASE.ttlSeconds(), renewal)) {
                assertThat(renewal.succeeded().get()).isTrue();
                assertThat(lease.isLost()).isFalse();
            }
        }
    }
}
