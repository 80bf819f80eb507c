package dev.raftd.ctl.survey;

import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence;
import dev.raftd.api.Member;
import dev.raftd.api.Problem;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.client.Attempt;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.NetworkClock;
import dev.raftd.ctl.client.ParallelRequests;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.DiagnosisClient;
import dev.raftd.ctl.client.service.HealthClient;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.why.CauseCode;
import dev.raftd.why.ClusterEvidence.ForeignMember;
import dev.raftd.why.ClusterEvidence.SilentMember.Explanation;
import dev.raftd.why.ClusterEvidence.SilentMember.FailureKind;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.ReportedLeader;
import dev.raftd.why.WaitingMembers;
import dev.raftd.why.Why;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Requests diagnostic evidence from all members in parallel: at the given endpoints, and at the client URLs in the responses. A single
/// response is enough. If the leader does not respond, a follower forwards the request to it. A member that may not have the login
/// is asked through another member, too.
public final class ClusterSurvey {
    /// How long to wait for the remaining members after the first answer.
    private static final Duration REMAINING_TIMEOUT = Duration.ofSeconds(1);
    /// The remaining members get at least this multiple of the first answer's latency, in case this machine is busy.
    private static final int SLOW_FACTOR = 2;

    /// A member that forwards a request tries twice, for a second each.
    private static final Duration RELAY_TIMEOUT = Duration.ofSeconds(2);

    /// The code of the failure if the members serve reads, but none has sent its evidence in time.
    static final String SLOW = "slow";
    /// A member that the others have not heard from for this many election timeouts is not worth waiting for.
    private static final int SILENT_TIMEOUTS = 3;

    private static final Duration UNLIMITED = Duration.ofHours(1);

    /// Prefix of the error types that a member's peer port returns.
    private static final String PEER_PROBLEM_PREFIX = "urn:raftd:peer:";
    /// A forwarded request gets a third of the normal timeout, because the follower has just responded quickly.
    private static final int FORWARD_TIMEOUT_DIVISOR = 3;

    private final Cluster cluster;
    private final long index;
    private final List<Endpoint> asked = new ArrayList<>();
    private final Map<Endpoint, Attempt<Evidence>> attempts = new HashMap<>();
    /// How long each attempt took.
    private final Map<Endpoint, Long> attemptMillis = new HashMap<>();
    private final NetworkClock clock;
    /// The overall deadline, on [#clock].
    private long endNanos;
    /// Whether the overall deadline waits for a slow first answer, and for members that are slow but running.
    private final boolean isPatient;
    private Duration remainingTimeout = REMAINING_TIMEOUT;
    private boolean hasTriedRead;
    private boolean servesReads;
    private boolean relaysToRunningMembers;

    private record SurveyedMember(Endpoint endpoint, Attempt<Evidence> attempt, long millis) {}

    /// @param index index of the entry in question, 0 for none
    public ClusterSurvey(Cluster cluster, long index) {
        this(cluster, index, UNLIMITED, true);
    }

    private ClusterSurvey(Cluster cluster, long index, Duration duration, boolean isPatient) {
        this.cluster = cluster;
        this.isPatient = isPatient;
        this.index = index;
        clock = cluster.clock();
        endNanos = clock.nanos() + duration.toNanos();
    }

    /// A survey with one overall limit on the time spent waiting for members. A late first answer does not extend it.
    public static ClusterSurvey within(Duration duration, Cluster cluster) {
        return new ClusterSurvey(cluster, 0, duration, false);
    }

    /// Like [#within], but waits for the first answer until the cluster's timeout, because a slow cluster is not unreachable. A late
    /// first answer extends the limit for the other members, and so does a member that the others still hear from.
    public static ClusterSurvey withinUnlessSlow(Duration duration, Cluster cluster) {
        return new ClusterSurvey(cluster, 0, duration, true);
    }

    /// @throws CommandException if no member answers
    public ClusterEvidence collect() throws CommandException {
        askAll();
        return evidence();
    }

    /// Like [#collect], but asks through another member wherever this client does not reach a member that the others hear from.
    ClusterEvidence collectByAnyRoute() throws CommandException {
        relaysToRunningMembers = true;
        return collect();
    }

    /// Like [#collect], but also has the waiting members that the cluster does not know. One of them is enough; the evidence is then empty.
    public ClusterEvidence collectOrWaiting() throws CommandException {
        askAll();
        if (evidenceById().isEmpty() && asked.stream().anyMatch(endpoint -> waitingProblem(endpoint) != null)) {
            return new ClusterEvidence(List.of(), asked.stream().filter(attempts::containsKey)
                    .map(endpoint -> silentMember(0, endpoint, Objects.requireNonNull(attempts.get(endpoint)))).toList());
        }
        ClusterEvidence survey = evidence();
        List<SilentMember> silent = new ArrayList<>(survey.silent());
        for (Endpoint endpoint : asked) {
            if (waitingProblem(endpoint) != null && silent.stream().noneMatch(member -> endpoint.url().equals(member.url()))) {
                silent.add(silentMember(0, endpoint, Objects.requireNonNull(attempts.get(endpoint))));
            }
        }
        return new ClusterEvidence(survey.evidence(), silent, survey.foreignMembers());
    }

    /// The endpoints of the members that answered, followed by those of the members that wait.
    public List<Endpoint> liveEndpoints() {
        Stream<Endpoint> running = evidenceById().values().stream().flatMap(evidence -> Stream.ofNullable(endpointOf(evidence)));
        return Stream.concat(running, asked.stream().filter(endpoint -> waitingProblem(endpoint) != null)).toList();
    }

    /// The endpoints of the members whose raft loop answered.
    public List<Endpoint> responsiveEndpoints() {
        return evidenceById().values().stream().filter(evidence -> evidence.status() != null)
                .flatMap(evidence -> Stream.ofNullable(endpointOf(evidence))).toList();
    }

    private @Nullable Problem waitingProblem(Endpoint endpoint) {
        return attempts.get(endpoint) instanceof Attempt.RefusedRequest<Evidence>(Problem problem)
                && WaitingMembers.isWaiting(problem.code())
                        ? problem
                        : null;
    }

    private ClusterEvidence evidence() throws CommandException {
        Map<Long, Evidence> answered = evidenceById();
        if (answered.isEmpty()) {
            throw noAnswer();
        }
        List<SilentMember> silent = members().values().stream().filter(member -> !answered.containsKey(member.id())).map(this::silentMember)
                .toList();
        List<ForeignMember> foreignMembers = foreignMembers(answered);
        askThroughMember(silent, answered).forEach(evidence -> answered.put(evidence.id(), evidence));
        ClusterEvidence survey = new ClusterEvidence(List.copyOf(answered.values()), silent, foreignMembers);
        return Why.reportedLeader(survey).flatMap(leader -> askLeaderThroughFollower(leader, answered)).map(evidence -> {
            answered.put(evidence.id(), evidence);
            return new ClusterEvidence(List.copyOf(answered.values()), silent, foreignMembers);
        }).orElse(survey);
    }

    private CommandException noAnswer() {
        for (Endpoint endpoint : asked) {
            // the other members wait for the import, so its progress says more than their answers
            Problem waiting = waitingProblem(endpoint);
            if (waiting != null && waiting.code().equals(CauseCode.IMPORTING.toString())) {
                return new CommandException(ExitCode.UNREACHABLE, waiting.code(), waiting.detail(), waiting.next());
            }
        }
        for (Endpoint endpoint : asked) {
            Problem waiting = waitingProblem(endpoint);
            if (waiting != null) {
                return new CommandException(ExitCode.UNREACHABLE, waiting.code(), waiting.detail(), waiting.next());
            }
            if (attempts.get(endpoint) instanceof Attempt.RefusedRequest<Evidence>(Problem problem) && isAboutIdentity(problem)) {
                return new CommandException(ExitCode.REFUSED, problem.code(), problem.detail(), problem.next());
            }
        }
        for (Endpoint endpoint : asked) {
            if (attempts.get(endpoint) instanceof Attempt.TlsFailed<Evidence> failed) {
                return new CommandException(ExitCode.UNREACHABLE, RequestException.TLS_FAILED, reasons(), failed.next());
            }
        }
        if (servesReads) {
            return new CommandException(ExitCode.UNREACHABLE, SLOW,
                    "the cluster serves reads, but no member reported its state in time: " + reasons(),
                    "check the load on the members' machines, and try again with a longer --timeout");
        }
        return new CommandException(ExitCode.UNREACHABLE, "unreachable", "no endpoint answered: " + reasons(),
                "check that the members are running, or use -e to choose other endpoints; "
                        + "if a member has exited, its log or 'raftd log ls --data-dir DIR' shows why");
    }

    private static boolean isAboutIdentity(Problem problem) {
        return problem.code().equals(ErrorCode.UNAUTHENTICATED.toString()) || problem.code().equals(ErrorCode.PERMISSION_DENIED.toString());
    }

    /// The endpoint at which a member answered [#collect]; null if another member forwarded its evidence.
    public @Nullable Endpoint endpointOf(Evidence evidence) {
        return asked.stream().filter(endpoint -> attempts.get(endpoint) instanceof Attempt.Answered<Evidence>(Evidence e) && e == evidence)
                .findFirst().orElse(null);
    }

    private void askAll() {
        try (ParallelRequests<SurveyedMember> requests = new ParallelRequests<>()) {
            ask(requests);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("unexpected interrupt", e);
        }
    }

    /// Asks the given endpoints, then every other member listed in the answers.
    private void ask(ParallelRequests<SurveyedMember> requests) throws InterruptedException {
        long startNanos = System.nanoTime();
        long firstRequestNanos = clock.nanos();
        long lastRequestNanos = firstRequestNanos;
        boolean cancelled = false;
        List<Endpoint> next = cluster.endpoints();
        for (; requests.hasPending() || !next.isEmpty(); next = cancelled ? List.of() : unaskedEndpoints()) {
            for (Endpoint endpoint : next) {
                asked.add(endpoint);
                requests.start(() -> ask(endpoint));
                lastRequestNanos = clock.nanos();
            }
            boolean noneAnswered = evidenceById().isEmpty();
            long deadlineNanos = noneAnswered ? endNanos : Math.min(endNanos, lastRequestNanos + remainingTimeout.toNanos());
            SurveyedMember answer;
            if (cancelled) {
                answer = requests.take();
            } else if (noneAnswered && isPatient) {
                answer = awaitFirst(requests);
            } else {
                answer = clock.await(Duration.ofNanos(deadlineNanos - clock.nanos()), requests::poll);
            }
            if (answer == null && isPatient && awaitsRunningMember(startNanos)) {
                lastRequestNanos = clock.nanos();
                endNanos = Math.max(endNanos, lastRequestNanos + remainingTimeout.toNanos());
                continue;
            }
            if (answer == null) {
                cluster.cancel();
                cancelled = true;
                continue;
            }
            attempts.put(answer.endpoint, answer.attempt);
            attemptMillis.put(answer.endpoint, answer.millis);
            if (noneAnswered && !evidenceById().isEmpty()) {
                long firstLatencyNanos = System.nanoTime() - startNanos;
                remainingTimeout = Duration.ofNanos(Math.max(REMAINING_TIMEOUT.toNanos(), SLOW_FACTOR * firstLatencyNanos));
                if (isPatient) {
                    long nowNanos = clock.nanos();
                    endNanos = Math.max(endNanos, nowNanos + SLOW_FACTOR * (nowNanos - firstRequestNanos));
                }
            }
        }
        if (cancelled) {
            cluster.resume();
        }
    }

    /// Evidence costs a member more than a client's request. If it is late, a linearizable read tells a slow cluster from a frozen one. That
    /// read ends together with the requests for evidence, so a frozen cluster is reported no later.
    private SurveyedMember awaitFirst(ParallelRequests<SurveyedMember> requests) throws InterruptedException {
        Duration left = cluster.timeout().minus(REMAINING_TIMEOUT);
        if (hasTriedRead || !left.isPositive()) {
            return requests.take();
        }
        SurveyedMember answer = clock.await(REMAINING_TIMEOUT, requests::poll);
        if (answer != null) {
            return answer;
        }
        hasTriedRead = true;
        try {
            new HealthClient(cluster.with(cluster.endpoints(), left).hedgingWithin(Duration.ZERO)).checkHealth();
            servesReads = true;
        } catch (RequestException e) {
            // the requests for evidence report their own failures
        }
        return requests.take();
    }

    /// Whether a member that has yet to answer has sent its peers a message since the survey began. Renews their evidence to find out.
    private boolean awaitsRunningMember(long startNanos) {
        if (!hearsAwaitedMember(Long.MAX_VALUE)) {
            return false;
        }
        long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        List<ParallelRequests.Request<SurveyedMember>> again = responsiveEndpoints()
                .stream().<ParallelRequests.Request<SurveyedMember>>map(endpoint -> () -> ask(endpoint)).toList();
        for (SurveyedMember renewed : ParallelRequests.values(ParallelRequests.askWithin(clock, remainingTimeout, again))) {
            if (renewed.attempt instanceof Attempt.Answered) {
                attempts.put(renewed.endpoint, renewed.attempt);
            }
        }
        return hearsAwaitedMember(elapsedMillis);
    }

    private boolean hearsAwaitedMember(long agoMillisMax) {
        Map<Long, Evidence> answered = evidenceById();
        Collection<Member> members = members().values();
        List<Endpoint> pending = asked.stream().filter(endpoint -> !attempts.containsKey(endpoint)).toList();
        // an endpoint that no member advertises may lead to any of them
        boolean awaitsAny = !members.stream().map(ClusterSurvey::endpoint).toList().containsAll(pending);
        Set<Long> awaited = members.stream().filter(member -> !answered.containsKey(member.id()))
                .filter(member -> awaitsAny || pending.contains(endpoint(member))).map(Member::id).collect(Collectors.toSet());
        return answered.values().stream().anyMatch(observer -> observer.heard().stream().anyMatch(heard -> awaited.contains(heard.peer())
                && heard.agoMillis() < Math.min(agoMillisMax, SILENT_TIMEOUTS * observer.electionMillis())));
    }

    private SurveyedMember ask(Endpoint endpoint) {
        long startNanos = System.nanoTime();
        Attempt<Evidence> attempt = new DiagnosisClient(cluster).why(endpoint, index, cluster.timeout());
        return new SurveyedMember(endpoint, attempt, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
    }

    /// Fetches the evidence of the members that were not asked from their peer ports, which need no password.
    private List<Evidence> askThroughMember(List<SilentMember> silent, Map<Long, Evidence> answered) {
        List<Long> ids = silent.stream()
                .filter(member -> member.how() == FailureKind.NOT_ASKED || (relaysToRunningMembers && isRunning(member.id(), answered)))
                .map(SilentMember::id).toList();
        Endpoint relay = asked.stream()
                .filter(endpoint -> attempts.get(endpoint) instanceof Attempt.Answered<Evidence>(Evidence e) && answered.get(e.id()) == e)
                .findFirst().orElse(null);
        if (ids.isEmpty() || relay == null) {
            return List.of();
        }
        List<ParallelRequests.Request<Evidence>> requests = ids.stream().<ParallelRequests.Request<Evidence>>map(
                id -> () -> new DiagnosisClient(cluster).whyOfMember(relay, id, index) instanceof Attempt.Answered<Evidence>(Evidence e)
                        && e.id() == id
                                ? e
                                : null)
                .toList();
        return ParallelRequests.values(ParallelRequests.askWithin(clock, remainingTimeout.plus(RELAY_TIMEOUT), requests)).stream()
                .filter(evidence -> evidence.clusterId().equals(clusterId())).toList();
    }

    /// Followers exchange no Raft messages, so a connection counts.
    private static boolean isRunning(long id, Map<Long, Evidence> answered) {
        return answered.values().stream().flatMap(e -> e.links().stream()).anyMatch(link -> link.peer() == id && link.connected());
    }

    /// Fetches the leader's evidence through a follower. The leader may respond to its peers even if it does not respond to this client.
    private Optional<Evidence> askLeaderThroughFollower(ReportedLeader leader, Map<Long, Evidence> answered) {
        Duration left = Duration.ofNanos(endNanos - clock.nanos());
        if (left.toMillis() <= 0) {
            return Optional.empty();
        }
        Duration defaultTimeout = remainingTimeout.dividedBy(FORWARD_TIMEOUT_DIVISOR);
        Duration timeout = defaultTimeout.compareTo(left) < 0 ? defaultTimeout : left;
        for (Endpoint endpoint : asked) {
            boolean isFollower = attempts.get(endpoint) instanceof Attempt.Answered<Evidence>(Evidence e)
                    && leader.followers().contains(e.id())
                    && answered.get(e.id()) == e;
            if (isFollower) {
                Attempt<Evidence> attempt = new DiagnosisClient(cluster).whyOfLeader(endpoint, index, timeout);
                return attempt instanceof Attempt.Answered<Evidence>(Evidence e) && e.id() == leader.id()
                        ? Optional.of(e)
                        : Optional.empty();
            }
        }
        return Optional.empty();
    }

    /// The evidence by member id. Also includes a member of another cluster that answers in place of a member of this one, because it
    /// may have been started with the wrong options.
    private Map<Long, Evidence> evidenceById() {
        String clusterId = clusterId();
        Map<Long, Evidence> byId = new TreeMap<>(Long::compareUnsigned);
        answers().filter(e -> e.clusterId().equals(clusterId)).forEach(e -> byId.putIfAbsent(e.id(), e));
        Set<Long> expected = byId.values().stream().flatMap(e -> e.members().stream()).map(Member::id).collect(Collectors.toSet());
        answers().filter(e -> expected.contains(e.id())).forEach(e -> byId.putIfAbsent(e.id(), e));
        return byId;
    }

    private Stream<Evidence> answers() {
        return asked.stream().map(attempts::get)
                .flatMap(attempt -> attempt instanceof Attempt.Answered<Evidence>(Evidence e) ? Stream.of(e) : Stream.empty());
    }

    /// Id of the cluster with the most answers. In a tie, the cluster of the earliest endpoint wins.
    private String clusterId() {
        Map<String, Integer> counts = new LinkedHashMap<>();
        answers().forEach(e -> counts.merge(e.clusterId(), 1, Integer::sum));
        return counts.entrySet().stream().reduce((one, other) -> other.getValue() > one.getValue() ? other : one).map(Map.Entry::getKey)
                .orElse("");
    }

    /// Endpoints that belong to another cluster and whose answer is not part of the evidence.
    private List<ForeignMember> foreignMembers(Map<Long, Evidence> answered) {
        String clusterId = clusterId();
        List<ForeignMember> foreignMembers = new ArrayList<>();
        for (Endpoint endpoint : asked) {
            if (attempts.get(endpoint) instanceof Attempt.Answered<Evidence>(Evidence e) && answered.get(e.id()) != e
                    && (!e.clusterId().equals(clusterId) || isOtherProcess(e, answered.get(e.id())))) {
                foreignMembers.add(new ForeignMember(endpoint.toString(), e.clusterId()));
            }
        }
        return foreignMembers;
    }

    /// Distinguishes a member that answers at two URLs from two members with the same cluster id and member id.
    private boolean isOtherProcess(Evidence one, @Nullable Evidence other) {
        StatusResponse first = one.status();
        StatusResponse second = other == null ? null : other.status();
        return first != null && second != null && (!first.self().equals(second.self())
                || Math.abs(first.uptimeMillis() - second.uptimeMillis()) > cluster.timeout().toMillis());
    }

    /// All members listed in this cluster's answers.
    private Map<Long, Member> members() {
        String clusterId = clusterId();
        Map<Long, Member> members = new TreeMap<>(Long::compareUnsigned);
        for (Evidence evidence : evidenceById().values().stream().filter(e -> e.clusterId().equals(clusterId)).toList()) {
            for (Member member : evidence.members()) {
                if (member.clientUrl() != null) {
                    members.put(member.id(), member);
                } else {
                    members.putIfAbsent(member.id(), member);
                }
            }
        }
        return members;
    }

    private List<Endpoint> unaskedEndpoints() {
        List<Endpoint> endpoints = new ArrayList<>();
        String clusterId = clusterId();
        Set<Long> answered = answers().filter(e -> e.clusterId().equals(clusterId)).map(Evidence::id).collect(Collectors.toSet());
        for (Member member : members().values()) {
            Endpoint endpoint = endpoint(member);
            if (endpoint != null && !asked.contains(endpoint) && !answered.contains(member.id())) {
                endpoints.add(endpoint);
            }
        }
        return endpoints;
    }

    /// The given endpoints, followed by the members' client URLs.
    public static Set<Endpoint> endpoints(Cluster cluster, Stream<Member> members) {
        return Stream.concat(cluster.endpoints().stream(), members.map(ClusterSurvey::endpoint).filter(Objects::nonNull))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /// The client URL of the member; null if it has not announced a valid one.
    public static @Nullable Endpoint endpoint(Member member) {
        try {
            return member.clientUrl() == null ? null : new Endpoint(member.clientUrl());
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private SilentMember silentMember(Member member) {
        Endpoint endpoint = member.clientUrl() == null ? endpointOnMachineOf(member) : endpoint(member);
        Attempt<Evidence> attempt = endpoint == null ? null : attempts.get(endpoint);
        if (endpoint == null) {
            return new SilentMember(member.id(), member.clientUrl(), FailureKind.NO_URL, "it has not announced a client URL");
        }
        if (attempt == null) {
            return new SilentMember(member.id(), endpoint.url(), FailureKind.OTHER, "the time ran out before it was asked; list it in -e");
        }
        return silentMember(member.id(), endpoint, attempt);
    }

    private SilentMember silentMember(long id, Endpoint endpoint, Attempt<Evidence> attempt) {
        if (attempt instanceof Attempt.TlsFailed<Evidence> failed) {
            return new SilentMember(id, endpoint.url(), FailureKind.TLS, failed.reason() + "; " + failed.next(),
                    new Explanation(CauseCode.CLIENT_REFUSED, failed.reason(), failed.next()));
        }
        Problem waiting = waitingProblem(endpoint);
        return new SilentMember(id, endpoint.url(), failureKind(attempt), reason(endpoint, attempt),
                waiting == null ? null : WaitingMembers.explanation(waiting.code(), waiting.detail()));
    }

    /// An endpoint from `-e` on the machine of a member that has not announced a client URL. Its response shows whether the machine is up.
    /// Returns null if there is none, or if the member shares its machine with another member.
    private @Nullable Endpoint endpointOnMachineOf(Member member) {
        String host = host(member.peerUrl());
        boolean isShared = members().values().stream().anyMatch(other -> other.id() != member.id() && host(other.peerUrl()).equals(host));
        if (host.isEmpty() || isShared) {
            return null;
        }
        return asked.stream().filter(endpoint -> host(endpoint.url()).equals(host) && !(attempts.get(endpoint) instanceof Attempt.Answered))
                .findFirst().orElse(null);
    }

    /// Empty if the URL has no valid host.
    private static String host(String url) {
        try {
            return Objects.requireNonNullElse(new URI(url).getHost(), "");
        } catch (URISyntaxException e) {
            return "";
        }
    }

    private static FailureKind failureKind(Attempt<Evidence> attempt) {
        return switch (attempt) {
            case Attempt.NotSent<Evidence> failed when failed.fault() == Attempt.Fault.UNPROVEN -> FailureKind.NOT_ASKED;
            case Attempt.NotSent<Evidence> failed when failed.fault() == Attempt.Fault.NO_ANSWER -> FailureKind.NO_ANSWER;
            case Attempt.NotSent<Evidence> failed ->
                failed.fault() == Attempt.Fault.REFUSED ? FailureKind.REFUSED : FailureKind.UNREACHABLE;
            case Attempt.Lost<Evidence> lost -> lost.fault() == Attempt.Fault.NO_ANSWER ? FailureKind.NO_ANSWER : FailureKind.OTHER;
            case Attempt.Cancelled<Evidence> cancelled -> cancelled.connected() ? FailureKind.NO_ANSWER : FailureKind.UNREACHABLE;
            case Attempt.Answered<Evidence> _,Attempt.RefusedRequest<Evidence> _ -> FailureKind.OTHER;
            case Attempt.TlsFailed<Evidence> _ -> FailureKind.TLS;
        };
    }

    private String reason(Endpoint endpoint, Attempt<Evidence> attempt) {
        return switch (attempt) {
            case Attempt.NotSent<Evidence> failed -> failed.reason();
            case Attempt.TlsFailed<Evidence> failed -> failed.reason();
            case Attempt.Lost<Evidence> lost -> lost.reason();
            case Attempt.RefusedRequest<Evidence>(var problem) -> problem.kind().uri().startsWith(PEER_PROBLEM_PREFIX)
                    ? "this is a member's peer URL; use its client URL"
                    : problem.code()
                            + (isAboutIdentity(problem) || WaitingMembers.isWaiting(problem.code()) ? ": " + problem.detail() : "");
            case Attempt.Answered<Evidence>(Evidence evidence) -> MemberIds.member(evidence.id()) + " answers at this URL";
            case Attempt.Cancelled<Evidence> _ -> "no answer within " + attemptMillis.get(endpoint) + " ms";
        };
    }

    private String reasons() {
        return asked.stream().map(endpoint -> endpoint + ": " + reason(endpoint, attempts.get(endpoint))).collect(Collectors.joining(", "));
    }
}
