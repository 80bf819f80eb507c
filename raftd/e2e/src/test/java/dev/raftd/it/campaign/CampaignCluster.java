package dev.raftd.it.campaign;

import dev.raftd.api.MembersResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.StatusResponse;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// The current members of one cluster. Any thread may read [#hosts].
final class CampaignCluster implements AutoCloseable {
    private final Environment environment;
    private final List<String> options;
    private final List<Host> hosts = new CopyOnWriteArrayList<>();
    private long lastId;

    /// Starts a new cluster and waits until it has a leader.
    ///
    /// @param options of `raftd start`
    CampaignCluster(Environment environment, int size, List<String> options) throws IOException {
        this.environment = environment;
        this.options = options;
        StringJoiner peers = new StringJoiner(",");
        for (long id = 1; id <= size; id++) {
            peers.add(id + "=" + environment.network().location(id).advertisedPeerUrl());
        }
        for (lastId = 1; lastId <= size; lastId++) {
            hosts.add(new Host(lastId, environment, List.of("--peers", peers.toString()), options));
        }
        for (Host host : hosts) {
            host.start();
        }
        awaitLeader();
    }

    List<Host> hosts() {
        return hosts;
    }

    Network network() {
        return environment.network();
    }

    /// Creates a host that can join. Before it starts, the cluster must add it as a member with its advertised URL.
    Host newHost() throws IOException {
        StringJoiner urls = new StringJoiner(",");
        hosts.forEach(h -> urls.add(h.location.advertisedPeerUrl()));
        return new Host(lastId++, environment, List.of("--join", urls.toString()), options);
    }

    void add(Host host) {
        hosts.add(host);
    }

    /// Stops a host that is no longer a member.
    void remove(Host host) throws IOException {
        hosts.remove(host);
        host.remove();
    }

    /// The member that reports to be leader at the highest term; null if there is none.
    @Nullable
    Host leaderOrNull() throws InterruptedException {
        Host leader = null;
        long term = -1;
        for (Host host : hosts) {
            StatusResponse status = host.statusOrNull();
            if (status != null && status.raft().role().equals("StateLeader") && status.raft().term() > term) {
                term = status.raft().term();
                leader = host;
            }
        }
        return leader;
    }

    Host awaitLeader() {
        List<Host> found = new ArrayList<>();
        await("a leader", () -> {
            Host leader = leaderOrNull();
            if (leader != null) {
                found.add(leader);
            }
            return leader != null;
        });
        return found.getFirst();
    }

    /// Waits until a member other than `before` reports to be leader.
    Host awaitLeaderOtherThan(Host before) {
        List<Host> found = new ArrayList<>();
        await("a leader other than " + before, () -> {
            for (Host host : hosts) {
                StatusResponse status = host == before ? null : host.statusOrNull();
                if (status != null && status.raft().role().equals("StateLeader")) {
                    found.add(host);
                }
            }
            return !found.isEmpty();
        });
        return found.getFirst();
    }

    /// Waits until a write and a read succeed at each member.
    void awaitServing(String purpose) {
        for (Host host : hosts) {
            awaitServing(host, "serving-" + purpose + "-" + host.id);
        }
    }

    void awaitServing(Host host, String key) {
        await(host + " to serve", () -> {
            requireRunning(host);
            try {
                return host.member.put(key, "x", key).statusCode() == 200 && host.member.get(Paths.KV + "/" + key).statusCode() == 200;
            } catch (IOException e) {
                return false; // it does not listen yet
            }
        });
    }

    private static void requireRunning(Host host) {
        Host.Exit exit = host.exit();
        if (exit != null) {
            throw new AssertionError(host + " exited with status " + exit.status() + " instead of serving");
        }
    }

    /// Waits until all members have applied the same entries. No client may write meanwhile.
    long awaitEqualApplied() {
        long[] applied = {0};
        await("all members to have the same applied index", () -> {
            List<Long> all = new ArrayList<>();
            for (Host host : hosts) {
                StatusResponse status = host.statusOrNull();
                all.add(status == null ? -1 : status.log().applied());
            }
            applied[0] = all.getFirst();
            return applied[0] >= 0 && all.stream().distinct().count() == 1;
        });
        return applied[0];
    }

    /// The members according to the leader; null if there is no leader or no response.
    @Nullable
    MembersResponse membersOrNull() throws InterruptedException {
        Host leader = leaderOrNull();
        try {
            return leader == null ? null : leader.member.get(Paths.MEMBERS, MembersResponse.class);
        } catch (IOException e) {
            return null;
        }
    }

    /// Sends a request to the leader or, if none is known, to any member, which may forward it. Null if there is no response.
    @Nullable
    HttpResponse<String> send(Request request) throws InterruptedException {
        Host leader = leaderOrNull();
        Host receiver = leader != null ? leader : hosts.stream().filter(Host::isResponsive).findAny().orElse(null);
        try {
            return receiver == null ? null : request.send(receiver.member);
        } catch (IOException e) {
            return null;
        }
    }

    interface Request {
        HttpResponse<String> send(Member member) throws IOException, InterruptedException;
    }

    void await(String what, RealCluster.Condition condition) {
        RealCluster.await(what, condition, this::outputs);
    }

    /// The last output lines of each member.
    String outputs() {
        StringBuilder all = new StringBuilder();
        for (Host host : hosts) {
            List<String> lines = host.output().lines().toList();
            all.append("--- ").append(host).append(": ").append(host.log()).append('\n');
            lines.subList(Math.max(0, lines.size() - 15), lines.size()).forEach(line -> all.append(line).append('\n'));
        }
        return all.toString();
    }

    @Override
    public void close() throws IOException {
        for (Host host : hosts) {
            host.close();
        }
    }
}
