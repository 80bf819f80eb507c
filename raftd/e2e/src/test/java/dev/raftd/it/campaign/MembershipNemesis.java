package dev.raftd.it.campaign;

import dev.raftd.api.MembersResponse;
import dev.raftd.api.Paths;
import dev.raftd.it.campaign.Fault.Impact;
import dev.raftd.it.campaign.Fault.InjectedFault;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Membership changes and leadership transfers during a campaign. Each request may fail, so the resulting members are always read again.
final class MembershipNemesis {
    /// A change is cancelled after this time. On a busy machine, a new member takes more than 20 s to start and catch up.
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    static final Fault TRANSFER = new Fault("leadership transfer", Impact.NONE, 0, 100, host -> null, (cluster, host, random) -> {
        HttpResponse<String> response = cluster.send(member -> member.post(Paths.TRANSFER, "{\"to\":" + host.id + "}"));
        return new InjectedFault(describe(response), () -> {});
    });

    static final Fault REPLACE = new Fault("replacement", Impact.EXCLUSIVE, 500, 3000, host -> null, MembershipNemesis::replace);

    private MembershipNemesis() {}

    private static String describe(@Nullable HttpResponse<String> response) {
        return response == null ? "no response" : "answered " + response.statusCode();
    }

    private static InjectedFault replace(CampaignCluster cluster, Host old, RandomGenerator random)
            throws IOException, InterruptedException {
        boolean isAtomic = random.nextBoolean();
        Host joining = cluster.newHost();
        String request = "{\"id\":" + joining.id + ",\"peerUrl\":\"" + joining.location.advertisedPeerUrl() + "\"";
        HttpResponse<String> response = cluster.send(member -> isAtomic
                ? member.post(Paths.MEMBERS + "/" + old.id + "/" + Paths.REPLACE, request + "}")
                : member.post(Paths.MEMBERS, request + ",\"learner\":true}"));
        if (response == null || response.statusCode() != 200) {
            joining.close();
            return new InjectedFault("by " + joining + ": adding it " + describe(response), () -> {});
        }
        cluster.add(joining);
        joining.start();
        if (!isAtomic) {
            return new InjectedFault("by " + joining, () -> finish(cluster, old, joining));
        }
        old.expectRemoval();
        return new InjectedFault("by " + joining + " in one step", () -> awaitReplaced(cluster, old, joining));
    }

    private static void finish(CampaignCluster cluster, Host old, Host joining) throws IOException, InterruptedException {
        if (promoted(cluster, joining)) {
            remove(cluster, old);
        } else {
            remove(cluster, joining);
        }
    }

    /// Waits until the leader has replaced the old member, which it does as soon as the new one has caught up.
    private static void awaitReplaced(CampaignCluster cluster, Host old, Host joining) throws IOException, InterruptedException {
        for (long until = System.nanoTime() + TIMEOUT_NANOS; System.nanoTime() < until;) {
            MembersResponse members = cluster.membersOrNull();
            if (members != null && members.members().stream().noneMatch(m -> m.id() == old.id)) {
                cluster.remove(old);
                return;
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        remove(cluster, joining);
    }

    /// Promotes the new member. The leader may have done so already.
    static boolean promoted(CampaignCluster cluster, Host joining) throws InterruptedException {
        for (long until = System.nanoTime() + TIMEOUT_NANOS; !joining.isRemoved() && System.nanoTime() < until;) {
            cluster.send(member -> member.post(Paths.MEMBERS + "/" + joining.id + "/" + Paths.PROMOTE, ""));
            MembersResponse members = cluster.membersOrNull();
            if (members != null && members.members().stream().anyMatch(m -> m.id() == joining.id && !m.learner())) {
                return true;
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return false;
    }

    /// Removes a member and then stops its process.
    static boolean remove(CampaignCluster cluster, Host host) throws IOException, InterruptedException {
        host.expectRemoval();
        for (long until = System.nanoTime() + TIMEOUT_NANOS; System.nanoTime() < until;) {
            cluster.send(member -> member.delete(Paths.MEMBERS + "/" + host.id));
            MembersResponse members = cluster.membersOrNull();
            if (members != null && members.members().stream().noneMatch(m -> m.id() == host.id)) {
                cluster.remove(host);
                return true;
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return false;
    }
}
