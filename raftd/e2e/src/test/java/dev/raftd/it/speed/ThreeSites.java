package dev.raftd.it.speed;

import static dev.raftd.it.campaign.Sites.EAST;
import static dev.raftd.it.campaign.Sites.FAR;
import static dev.raftd.it.campaign.Sites.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.it.campaign.Sites;
import dev.raftd.server.protocol.etcd.EtcdApi.MoveLeaderRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/// Five members in two data centres and a far site: rolling restarts, the loss of the leader's site, and a catch-up over a slow link.
final class ThreeSites {
    private static final List<String> MEMBER_SITES = List.of(EAST, EAST, WEST, WEST, FAR);
    private static final int ROLLS = Integer.getInteger("sites.rolls", 10);
    private static final int LOSSES = Integer.getInteger("sites.losses", 3);
    private static final int SLOW_KILOBITS = 20_000;
    private static final Pods PODS = new Pods(1 << 10);
    /// Enough for two snapshots, because raftd keeps its log since the older one.
    private static final int OBJECTS = 30_000;
    private static final int PER_SECOND = 20;
    private static final int SECONDS_AFTER_ROLL = 2;

    private final Program program;
    private final Sites sites;
    private final SecuredServers servers;
    private final Report report;

    private record SiteHosts(Sites sites) implements SecuredServers.Hosts {
        private static String site(int member) {
            return MEMBER_SITES.get(member % MEMBER_SITES.size());
        }

        @Override
        public String address(int member) {
            return sites.address(site(member));
        }

        @Override
        public List<String> command(int member, List<String> command) throws IOException {
            return sites.command(site(member), command);
        }
    }

    private ThreeSites(Program program, Sites sites, SecuredServers servers, Report report) {
        this.program = program;
        this.sites = sites;
        this.servers = servers;
        this.report = report;
    }

    static void compare(Path dir, Report report) throws IOException, InterruptedException {
        for (Program program : Program.chosen()) {
            onNewCluster(program, dir, report, run -> {
                run.rollingRestarts();
                for (int round = 0; round < LOSSES; round++) {
                    run.loseTheLeadersSite();
                }
            });
            onNewCluster(program, dir, report, ThreeSites::catchUp);
        }
    }

    private interface Steps {
        void run(ThreeSites cluster) throws IOException, InterruptedException;
    }

    private static void onNewCluster(Program program, Path dir, Report report, Steps steps) throws IOException, InterruptedException {
        try (Sites sites = Sites.twoNearOneFar(); SecuredServers servers = new SecuredServers(program, dir, new SiteHosts(sites))) {
            sites.enter(EAST);
            servers.found(MEMBER_SITES.size());
            steps.run(new ThreeSites(program, sites, servers, report));
        }
    }

    private List<Server> in(String site) {
        return servers.members.stream().filter(member -> site(member).equals(site)).toList();
    }

    private String site(Server member) {
        return MEMBER_SITES.get(servers.members.indexOf(member));
    }

    private Server leader() throws InterruptedException {
        for (Server member : servers.members) {
            member.client.reconnect();
            member.client.connect();
        }
        return Servers.leader(servers.members);
    }

    private boolean leadsInTheEast() {
        return in(EAST).stream().anyMatch(Servers::leads);
    }

    private void moveLeaderEast() throws InterruptedException {
        Server leader = leader();
        long target = in(EAST).getFirst().client.status().getHeader().getMemberId();
        MoveLeaderRequest move = MoveLeaderRequest.newBuilder().setTargetID(target).build();
        Wait.until("a leader in " + EAST, () -> {
            if (leadsInTheEast()) {
                return true;
            }
            leader.client.call(Client.MOVE_LEADER, move);
            return false;
        });
    }

    private void catchUp() throws IOException, InterruptedException {
        moveLeaderEast();
        Server far = in(FAR).getFirst();
        far.stop();
        try (Client client = servers.balanced(in(EAST))) {
            Calls.times(OBJECTS, 64, pod -> Retries.whileBusy(() -> client.start(Client.PUT, PODS.put(pod))));
        }
        long revision = in(EAST).getFirst().client.status().getHeader().getRevision();
        sites.link(EAST, FAR, Sites.FAR_ROUND_TRIP, SLOW_KILOBITS);
        sites.link(WEST, FAR, Sites.FAR_ROUND_TRIP, SLOW_KILOBITS);
        long startNanos = System.nanoTime();
        far.restart();
        Wait.until("the far member to catch up", () -> far.client.status().getHeader().getRevision() >= revision);
        report.cost("catch-up by snapshot over 20 Mbit/s, s", program, Wait.secondsSince(startNanos));
        assertThat(far.log().contains(program.isRaftd() ? "replaced the store" : "applied snapshot")).as("a snapshot was sent").isTrue();
    }

    private void rollingRestarts() throws IOException, InterruptedException {
        // The order decides where etcd's leader ends up, so each roll has another one. All programs get the same orders.
        Random orders = new Random(1);
        Latencies during = new Latencies();
        Latencies after = new Latencies();
        int failures = 0;
        int farLeaders = 0;
        for (int roll = 0; roll < ROLLS; roll++) {
            List<Server> order = new ArrayList<>(servers.members);
            Collections.shuffle(order, orders);
            failures += load(during, (client, load) -> restart(order, client, load));
            failures += load(after, (_, load) -> load.awaitCalls(2 * PER_SECOND * SECONDS_AFTER_ROLL));
            String leaderSite = site(leader());
            farLeaders += leaderSite.equals(FAR) ? 1 : 0;
            System.out.println("after rolling restart " + (roll + 1) + ", the leader is in " + leaderSite);
        }
        report.cost("median write during the rolling restarts, ms", program, during.medianMillis());
        report.cost("mean write during the rolling restarts, ms", program, during.meanMillis());
        report.p99("writes during the rolling restarts", program, during);
        report.cost("median write after them, ms", program, after.medianMillis());
        report.cost("mean write after them, ms", program, after.meanMillis());
        report.cost("rolling restarts that leave the leader in the far site", program, farLeaders);
        report.cost("failed calls", program, failures);
    }

    private interface Phase {
        void run(Client client, MixedLoad load) throws IOException, InterruptedException;
    }

    /// Runs the phase under load from a client of the eastern members, and returns the number of failed calls.
    private int load(Latencies writes, Phase phase) throws IOException, InterruptedException {
        Client client = servers.balanced(in(EAST));
        client.connect();
        MixedLoad load = new MixedLoad(client, PODS, OBJECTS, PER_SECOND);
        try (load) {
            phase.run(client, load);
        }
        writes.addAll(load.writes);
        load.failures.stream().distinct().forEach(System.out::println);
        return load.failures.size();
    }

    private void restart(List<Server> order, Client client, MixedLoad load) throws IOException, InterruptedException {
        for (Server member : order) {
            member.stop();
            member.restart();
            servers.awaitHealth(member);
            // otherwise the client could still be in its backoff when its other member stops
            client.reconnect();
            load.awaitCalls(PER_SECOND);
        }
    }

    private void loseTheLeadersSite() throws IOException, InterruptedException {
        moveLeaderEast();
        sites.enter(WEST);
        Failover failover = Failover.observe(in(WEST).getFirst().client, () -> sites.isolate(EAST));
        sites.reconnect(EAST);
        for (Server member : servers.members) {
            servers.awaitHealth(member);
        }
        report.cost("time without writes after losing the leader's site, ms", program, failover.longestGapMillis());
    }
}
