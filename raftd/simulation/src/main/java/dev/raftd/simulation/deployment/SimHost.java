package dev.raftd.simulation.deployment;

import static java.util.Objects.requireNonNull;

import dev.raftd.api.MembersResponse;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.exit.UnavailableException;
import dev.raftd.server.lifecycle.archive.ArchiveFinding;
import dev.raftd.server.lifecycle.archive.ArchiveProbe;
import dev.raftd.server.lifecycle.incarnation.Occupant;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.SeenRevision;
import dev.raftd.server.lifecycle.recover.SingleMemberCluster;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.lifecycle.repair.RepairAnswer;
import dev.raftd.server.network.transport.CallingMember;
import dev.raftd.server.network.transport.FanOut.PeerAnswer;
import dev.raftd.server.start.process.ExitReason;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.start.settings.DerivedIds;
import dev.raftd.server.start.startup.ImportRules;
import dev.raftd.server.start.startup.RepairStart;
import dev.raftd.server.start.startup.StartHost;
import dev.raftd.server.start.startup.StartPlan;
import dev.raftd.server.start.startup.StartRun;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SimNet;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Gives the daemon's [StartRun] the volume, network and time of a machine, for one process.
public final class SimHost implements StartHost {
    /// Longer than a round trip without faults.
    private static final long TIMEOUT_NANOS = 100 * RunParameters.MILLIS;

    private final Deployment cluster;
    private final World world;
    private final SimNode machine;
    private final SimService service;
    private final SimAddresses addresses;
    private StartPlan.@Nullable Wait waiting;
    private @Nullable PeerState published;

    SimHost(Deployment cluster, SimProcess process, SimAddresses addresses) {
        this.cluster = cluster;
        this.addresses = addresses;
        world = cluster.world;
        machine = process.node();
        service = SimService.of(machine);
    }

    /// Null unless the machine's process waits.
    public static StartPlan.@Nullable Wait waiting(SimNode machine) {
        SimProcess process = machine.process();
        return process == null ? null : FullDaemon.of(process).host.waiting;
    }

    /// Returns the answers that arrive in time, by URL.
    private <T> Map<String, T> ask(List<String> urls, BiConsumer<SimProcess, Consumer<T>> question) {
        Map<String, T> answers = new TreeMap<>();
        for (String url : urls) {
            SimNet.Path path = world.net.pathTo(machine, url);
            path.offer(() -> {
                SimNode other = world.at(url);
                SimProcess asked = other == null ? null : other.process();
                if (asked != null) {
                    asked.run(() -> question.accept(asked, answer -> path.back().offer(() -> answers.put(url, answer))));
                }
            });
        }
        world.fibers.sleep(TIMEOUT_NANOS);
        return new TreeMap<>(answers);
    }

    @Override
    public List<PeerAnswer<String, MembersResponse>> members(StartPlan.AskMembers question) {
        Map<String, MembersResponse> answers = ask(question.urls(), (other, reply) -> {
            if (other.isServing()) {
                reply.accept(other.replica().membersNow());
            }
        });
        return question.urls().stream().map(url -> new PeerAnswer<String, MembersResponse>(url, answers.get(url), null)).toList();
    }

    @Override
    public Map<String, PeerState> states(List<String> urls, long id) {
        return ask(urls, (other, reply) -> {
            SimHost asked = FullDaemon.of(other).host;
            if (other.isServing()) {
                FullDaemon.of(other).state(id, state -> reply.accept(state.withTokenHash(DerivedIds.token(asked.service.token))));
            } else if (asked.published != null) {
                reply.accept(asked.published);
            }
        });
    }

    @Override
    public RepairAnswer askLeader(StartPlan.Replace question) {
        Map<String, RepairAnswer> answers = ask(List.of(question.leaderUrl()), (leader, reply) -> {
            if (leader.isServing()) {
                leader.daemon().repair(question.request(), service.hasCertificate, reply);
            }
        });
        return answers.getOrDefault(question.leaderUrl(), RepairAnswer.waiting("the leader does not answer"));
    }

    @Override
    public Occupant occupant(String peerUrl) {
        return addresses.occupant(peerUrl);
    }

    @Override
    public @Nullable CallingMember listen(long millis) {
        world.fibers.sleep(millis * RunParameters.MILLIS);
        return cluster.running().stream().filter(other -> addresses.reaches(other.node()))
                .flatMap(other -> FullDaemon.of(other).callsTo(machine.url())).findFirst().orElse(null);
    }

    @Override
    public ArchiveFinding archive() {
        return cluster.backup == null ? new ArchiveFinding.Absent() : ArchiveProbe.probe(cluster.backup.target);
    }

    /// The other rules must keep a founding safe without this hint.
    @Override
    public Quiet quiet() {
        return new Quiet(Long.MAX_VALUE, false);
    }

    @Override
    public Surroundings surroundings() {
        return new Surroundings(null, false, null);
    }

    @Override
    public Disk existingDirectory() {
        return machine.disk();
    }

    @Override
    public List<String> subdirectories() {
        return IntStream.iterate(9, number -> number > 0, number -> number - 1).mapToObj(number -> "set-aside-" + number)
                .filter(name -> machine.disk().subdirectory(name) != null).toList();
    }

    @Override
    public Disk directory() {
        return machine.disk();
    }

    @Override
    public void requireUsablePorts() {
        // a machine runs one process at a time
    }

    @Override
    public void forceNewCluster(boolean hasBegun) throws RecoveryException {
        world.coverage.hit(hasBegun ? "forced cluster completed" : "cluster forced");
        var _ = hasBegun
                ? SingleMemberCluster.finish(machine.disk(), cluster.rules.clusterId(), "", SeenRevision.NONE)
                : SingleMemberCluster.make(machine.disk(), cluster.rules.clusterId(), "", () -> SeenRevision.NONE);
    }

    @Override
    public void importSource(StartPlan.Import plan, @Nullable RepairStart current) throws RecoveryException, UnavailableException {
        SimCopy copy = requireNonNull(cluster.copy);
        ImportRules.requireUnfenced(copy.source.rules.alarms(), List.of());
        copy.importInto(machine, plan);
    }

    @Override
    public void publish(StartPlan.Wait wait, RepairStart current) {
        machine.trace("waits: " + wait.detail());
        waiting = wait;
        published = current.state();
    }

    @Override
    public void publish(StartPlan.WaitToFound wait) {
        machine.trace("waits: " + wait.detail());
        waiting = new StartPlan.Wait(wait.detail(), false);
        published = wait.state();
    }

    @Override
    public void closePorts() {
        waiting = null;
        published = null;
    }

    @Override
    public void pause() {
        world.fibers.sleep(SimNode.RESTART_NANOS_MAX);
    }

    @Override
    public void report(ClusterConfig config, Exception cause) {
        world.coverage.hit("start fails: " + ExitReason.of(cause).code());
        machine.trace("fails to start: " + cause.getMessage());
    }
}
