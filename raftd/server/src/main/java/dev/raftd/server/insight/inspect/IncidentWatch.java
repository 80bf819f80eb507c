package dev.raftd.server.insight.inspect;

import dev.raftd.MemberIds;
import dev.raftd.api.Alarm;
import dev.raftd.api.Evidence.Descriptors;
import dev.raftd.api.Evidence.Exit;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.IncidentsResponse.Incident;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares a member's state with its state a second earlier, and records incidents that began or ended. Confined to one thread.
final class IncidentWatch {
    /// The code under which a change of leader is recorded.
    static final String LEADER_CHANGED = "leader_changed";
    private static final String NO_LEADER = "no_leader";
    private static final String MEMORY_SHORT = "memory_short";
    private static final String CPU_STARVED = "cpu_starved";
    private static final String DESCRIPTORS_SHORT = "descriptors_short";
    private static final Logger LOG = LoggerFactory.getLogger(IncidentWatch.class);

    private final long self;
    private final long tickMillis;
    private final long electionMillis;
    private final IncidentLog log;
    /// Incidents that have not ended, by code and member.
    private Map<String, Incident> ongoing = new HashMap<>();
    private @Nullable Observation lastObservation;
    private long lastMillis;
    /// Read by any thread.
    private final Map<String, Long> losses = new ConcurrentHashMap<>();

    /// @param code value of the metric's label
    private record LossReason(String code, String detail) {}

    IncidentWatch(Inspector.MemberSettings settings, IncidentLog log) {
        self = settings.self().id();
        tickMillis = settings.tickMillis();
        electionMillis = settings.tickMillis() * settings.electionTicks();
        this.log = log;
    }

    /// @param syncMillis the longest sync in the last ten seconds
    void sample(Observation now, List<Alarm> alarms, long syncMillis, long nowMillis) {
        Observation previous = lastObservation;
        if (previous != null && (previous.view().leader() != now.view().leader() || previous.view().term() != now.view().term())) {
            recordLeaderChange(previous, now, nowMillis);
        }
        updateIncidents(now, alarms, syncMillis, nowMillis);
        lastObservation = now;
        lastMillis = nowMillis;
    }

    private void recordLeaderChange(Observation previous, Observation now, long nowMillis) {
        long oldLeader = previous.view().leader();
        long leader = now.view().leader();
        LossReason why = oldLeader == 0 ? null : reason(oldLeader, now);
        if (why != null) {
            losses.merge(why.code, 1L, Long::sum);
        }
        String description = leader == 0 ? "no leader is known" : MemberIds.member(leader) + " leads term " + now.view().term();
        log.add(new Incident(nowMillis, leader == 0 ? NO_LEADER : LEADER_CHANGED, leader,
                description + (why == null ? "" : "; " + why.detail)));
    }

    /// How many times this member lost its leader, by reason.
    Map<String, Long> losses() {
        return Map.copyOf(losses);
    }

    /// Why the former leader lost its leadership, as far as this member can tell.
    private LossReason reason(long oldLeader, Observation now) {
        if (oldLeader == self) {
            return new LossReason("stepped_down", "this member was the leader and stepped down");
        }
        String name = MemberIds.member(oldLeader);
        Link link = now.peers().links().stream().filter(l -> l.peer() == oldLeader).findFirst().orElse(null);
        if (link != null && link.exit() != null) {
            return new LossReason("exited", describeExit(oldLeader, link.exit()));
        }
        if (link != null && !link.connected()) {
            return new LossReason("disconnected", name + " is not connected: " + codeAsText(link.cause()));
        }
        long silentMillis = now.peers().heard().stream().filter(h -> h.peer() == oldLeader).mapToLong(h -> h.agoMillis())
                .findFirst().orElse(-1);
        return silentMillis > electionMillis / 2
                ? new LossReason("silent", "nothing was heard from " + name + " for " + silentMillis + " ms")
                : new LossReason("gave_up", name + " gave up its leadership");
    }

    private static String describeExit(long member, Exit exit) {
        return MemberIds.member(member) + " ended with status " + exit.status() + " (" + exit.code() + ")";
    }

    private void updateIncidents(Observation now, List<Alarm> alarms, long syncMillis, long nowMillis) {
        Set<Incident> current = new HashSet<>();
        for (Link link : now.peers().links()) {
            if (link.path().losesLargePackets()) {
                current.add(new Incident(nowMillis, "large_packets_lost", link.peer(),
                        "only small packets pass between this member and " + MemberIds.member(link.peer())));
            }
            if (link.exit() != null) {
                current.add(new Incident(nowMillis, "exited", link.peer(), describeExit(link.peer(), link.exit())));
            } else if (!link.connected() && !link.cause().equals("connecting")) {
                current.add(new Incident(nowMillis, "unreachable", link.peer(),
                        "no connection to " + MemberIds.member(link.peer()) + " at " + link.url() + ": " + codeAsText(link.cause())));
            } else if (hasReconnected(link, nowMillis)) {
                current.add(new Incident(nowMillis, "unreachable", link.peer(),
                        "the connection to " + MemberIds.member(link.peer()) + " at " + link.url() + " broke briefly"));
            } else if (link.connectMillis() >= tickMillis) {
                current.add(new Incident(nowMillis, "slow_network", link.peer(),
                        "connections to " + MemberIds.member(link.peer()) + " take " + link.connectMillis() + " ms"));
            } else if (link.path().echoMillis() >= tickMillis && link.shortage() == null && !now.cpu().lacksCpu()
                    && !now.cpu().lacksMemory()) {
                current.add(new Incident(nowMillis, "slow_network", link.peer(),
                        "round trips to " + MemberIds.member(link.peer()) + " take " + link.path().echoMillis() + " ms"));
            }
        }
        Descriptors descriptors = now.cpu().descriptors();
        if (descriptors != null && descriptors.areShort()) {
            if (!ongoing.containsKey(key(DESCRIPTORS_SHORT, self))) {
                LOG.warn("this member is out of file descriptors: {}; raise its open-file limit", descriptors.sentence());
            }
            current.add(new Incident(nowMillis, DESCRIPTORS_SHORT, self, descriptors.sentence()));
        }
        if (now.cpu().lacksMemory()) {
            current.add(new Incident(nowMillis, MEMORY_SHORT, self,
                    "garbage collection took " + now.cpu().collectionMillis() + " ms of the last 10 s"));
        } else if (now.cpu().lacksCpu()) {
            current.add(new Incident(nowMillis, CPU_STARVED, self, "this member waited for a processor for "
                    + Math.max(now.cpu().lateMillis(), now.cpu().throttledMillis()) + " ms of the last 10 s"));
        }
        if (now.loop().lateAgoMillis() >= 0 && now.loop().lateAgoMillis() < electionMillis) {
            long startMillis = nowMillis - now.loop().lateAgoMillis() - now.loop().lateMillis();
            current.add(new Incident(startMillis, "paused", self, "this member did not run for " + now.loop().lateMillis() + " ms"));
        }
        if (syncMillis >= electionMillis / 2) {
            current.add(new Incident(nowMillis, "log_writer_queue", self, "a sync took " + syncMillis + " ms"));
        }
        alarms.forEach(alarm -> current.add(new Incident(nowMillis, alarm.code(), self, alarm.detail())));
        record(current, nowMillis);
    }

    /// Whether the connection broke and was restored between two samples.
    private boolean hasReconnected(Link link, long nowMillis) {
        return link.connected() && link.breaks() > 0 && link.sinceMillis() < nowMillis - lastMillis && lastObservation != null
                && lastObservation.peers().links().stream().anyMatch(before -> before.peer() == link.peer() && before.connected());
    }

    /// The current shortage of memory or processor time, null if there is none.
    @Nullable
    Incident shortage() {
        Incident memory = ongoing.get(key(MEMORY_SHORT, self));
        return memory != null ? memory : ongoing.get(key(CPU_STARVED, self));
    }

    private static String key(String code, long member) {
        return code + " " + member;
    }

    private void record(Set<Incident> current, long nowMillis) {
        Map<String, Incident> next = new HashMap<>();
        for (Incident incident : current) {
            String key = key(incident.code(), incident.member());
            Incident known = ongoing.get(key);
            next.put(key, known == null ? incident : known);
            if (known == null) {
                log.add(incident);
            }
        }
        ongoing.forEach((key, incident) -> {
            if (!next.containsKey(key)) {
                log.add(incident.ended(nowMillis));
            }
        });
        ongoing = next;
    }

    /// Converts a code such as `connection_refused` to plain words.
    private static String codeAsText(String code) {
        return code.replace('_', ' ');
    }
}
