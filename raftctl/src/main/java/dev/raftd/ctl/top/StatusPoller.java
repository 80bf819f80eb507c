package dev.raftd.ctl.top;

import dev.raftd.api.Member;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.ParallelRequests.Request;
import dev.raftd.ctl.client.ParallelRequests;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.InspectClient;
import dev.raftd.ctl.client.service.MemberClient;
import dev.raftd.ctl.client.service.MemberNames;
import dev.raftd.ctl.top.StatusPoller.Poll.PolledMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Requests the status of all members. Confined to one thread at a time.
public final class StatusPoller {
    /// All members' responses to one poll.
    ///
    /// @param nanos monotonic time of the poll
    record Poll(long nanos, List<PolledMember> answers) {
        Poll {
            answers = List.copyOf(answers);
        }

        /// @param status null if the member did not respond
        /// @param reason why the member did not respond, empty if it did
        record PolledMember(long id, @Nullable StatusResponse status, String reason) {
            static PolledMember of(StatusResponse status) {
                return new PolledMember(status.self().id(), status, "");
            }

            static PolledMember unreachable(long id, String reason) {
                return new PolledMember(id, null, reason);
            }
        }
    }

    private final Cluster cluster;
    private final Duration timeout;
    /// A request thread replaces it.
    private volatile List<Member> members;

    /// Fetches the list of members.
    ///
    /// @param timeout how long to wait for each member, not counting the delays of this process
    /// @throws RequestException if no endpoint answers
    public StatusPoller(Cluster cluster, Duration timeout) throws RequestException {
        this.cluster = cluster;
        this.timeout = timeout;
        members = new MemberClient(cluster).list().members();
    }

    /// The names as of the last poll. Any thread may call this.
    MemberNames names() {
        return new MemberNames(members);
    }

    /// Asks all members in parallel, and also updates the list of members. The old list stays in use if that request fails.
    Poll poll() {
        List<Member> asked = members;
        List<Request<PolledMember>> requests = new ArrayList<>();
        asked.forEach(member -> requests.add(() -> ask(member)));
        requests.add(() -> {
            members = new MemberClient(cluster.with(cluster.endpoints(), cluster.timeout()).hedgingWithin(timeout)).list().members();
            return null;
        });
        long startNanos = System.nanoTime();
        Map<Long, PolledMember> answers = new TreeMap<>(Long::compareUnsigned);
        asked.forEach(m -> answers.put(m.id(), PolledMember.unreachable(m.id(), "no answer within " + timeout.toMillis() + " ms")));
        collect(requests, answers);
        if (answers.values().stream().allMatch(a -> a.status() == null)) {
            // the announced URLs may only work inside another network
            collect(cluster.endpoints().stream().<Request<PolledMember>>map(e -> () -> PolledMember.of(status(e))).toList(), answers);
        }
        return new Poll(startNanos, List.copyOf(answers.values()));
    }

    private void collect(List<Request<PolledMember>> requests, Map<Long, PolledMember> answers) {
        ParallelRequests.values(ParallelRequests.askWithin(cluster.clock(), timeout, requests)).forEach(a -> answers.put(a.id(), a));
    }

    private PolledMember ask(Member member) {
        String url = member.clientUrl();
        if (url == null) {
            return PolledMember.unreachable(member.id(), "has not announced a client URL");
        }
        try {
            return PolledMember.of(status(new Endpoint(url)));
        } catch (RequestException e) {
            return PolledMember.unreachable(member.id(), e.reason());
        } catch (IllegalArgumentException e) {
            return PolledMember.unreachable(member.id(), String.valueOf(e.getMessage()));
        }
    }

    private StatusResponse status(Endpoint endpoint) throws RequestException {
        return new InspectClient(cluster.with(List.of(endpoint), cluster.timeout())).status();
    }
}
