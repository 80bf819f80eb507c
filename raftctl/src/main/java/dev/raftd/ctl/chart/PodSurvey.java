package dev.raftd.ctl.chart;

import dev.raftd.api.Member;
import dev.raftd.ctl.chart.RestartRules.PodState;
import dev.raftd.ctl.client.Attempt;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.service.HealthClient;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.survey.MarginSurvey;
import dev.raftd.why.Margin;
import dev.raftd.why.StopAnswer;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The voters of a release, with the answer of `raftctl members can-stop` for each. That answer needs a leader and a login. Without
/// either, the readiness of the pods shows whether there is a quorum to protect.
///
/// @param urls      the voters' client URLs in the order of their ordinals; empty for a member that has never run
/// @param obstacles what keeps voters from stopping
record PodSurvey(List<String> urls, RestartRules rules, String obstacles) {
    /// The URLs differ only in the ordinal.
    private static final Comparator<Member> BY_ORDINAL = Comparator.comparingInt((Member member) -> member.peerUrl().length())
            .thenComparing(Member::peerUrl);

    /// @param listed the client URLs of all pods, for the case that no member lists the voters
    static PodSurvey collect(Cluster cluster, List<String> listed) {
        MarginSurvey survey;
        try {
            survey = MarginSurvey.collect(cluster);
        } catch (CommandException e) {
            List<PodState> states = readiness(cluster, listed);
            RestartRules rules = e.exitCode() == ExitCode.REFUSED ? RestartRules.byReadiness(states) : withoutAnswer(states);
            return new PodSurvey(listed, rules, notReady(listed, states) + e.sentence());
        }
        Margin margin = survey.margin();
        List<Member> voters = margin.listedMembers().stream().filter(member -> !member.learner()).sorted(BY_ORDINAL).toList();
        List<String> urls = voters.stream().map(member -> Objects.requireNonNullElse(member.clientUrl(), "")).toList();
        if (!margin.isKnown()) {
            List<PodState> states = readiness(cluster, urls);
            return new PodSurvey(urls, withoutAnswer(states), notReady(urls, states) + "no leader reported its state");
        }
        Set<Long> held = margin.drained().stream().filter(id -> !isDrainedByHook(cluster, survey.endpoints().get(id)))
                .collect(Collectors.toSet());
        return new PodSurvey(urls, rules(margin, voters.stream().map(Member::id).toList(), held), obstacles(margin, voters));
    }

    /// The hook's drain expires. An operator's lasts, and does not mean that the pod was deleted.
    private static boolean isDrainedByHook(Cluster cluster, @Nullable Endpoint member) {
        return member != null && new HealthClient(cluster).drainOf(member).filter(drain -> !drain.lasting()).isPresent();
    }

    /// @param held the members that an operator has drained
    private static RestartRules rules(Margin margin, List<Long> ids, Set<Long> held) {
        return new RestartRules(ids.stream().map(id -> state(margin, id, held)).toList(), (position, leaving) -> {
            Set<Long> drained = Stream.concat(held.stream(), leaving.stream().map(ids::get)).collect(Collectors.toSet());
            return margin.withDrained(drained).canStop(List.of(ids.get(position))).allowsStop();
        });
    }

    private static PodState state(Margin margin, long id, Set<Long> held) {
        if (margin.isOutOfService(id) || margin.refusesRequests(id)) {
            return PodState.DOWN;
        }
        return margin.drained().contains(id) && !held.contains(id) ? PodState.LEAVING : PodState.SERVING;
    }

    private static String obstacles(Margin margin, List<Member> voters) {
        List<StopAnswer> refusals = voters.stream().map(voter -> margin.canStop(List.of(voter.id())))
                .filter(answer -> !answer.allowsStop()).toList();
        List<String> absent = voters.stream()
                .flatMap(voter -> refusals.stream().flatMap(answer -> answer.obstacles().stream())
                        .filter(absence -> absence.member() == voter.id()).limit(1)
                        .map(absence -> absence.sentence() + " (" + Objects.requireNonNullElse(voter.clientUrl(), voter.peerUrl()) + ")"))
                .toList();
        return String.join("; ", absent.isEmpty() ? refusals.stream().map(StopAnswer::sentence).limit(1).toList() : absent);
    }

    private static RestartRules withoutAnswer(List<PodState> states) {
        return new RestartRules(states, (_, _) -> false);
    }

    private static String notReady(List<String> urls, List<PodState> states) {
        return IntStream.range(0, urls.size()).filter(i -> states.get(i) == PodState.DOWN && !urls.get(i).isEmpty())
                .mapToObj(i -> urls.get(i) + " is not ready; ").collect(Collectors.joining());
    }

    private static List<PodState> readiness(Cluster cluster, List<String> urls) {
        List<CompletableFuture<PodState>> probes = urls.stream()
                .map(url -> CompletableFuture.supplyAsync(() -> readiness(cluster, url), Thread::startVirtualThread)).toList();
        return probes.stream().map(CompletableFuture::join).toList();
    }

    private static PodState readiness(Cluster cluster, String url) {
        if (url.isEmpty()) {
            return PodState.DOWN;
        }
        return switch (new HealthClient(cluster).checkServing(new Endpoint(url))) {
            case Attempt.Answered<Void> _ -> PodState.SERVING;
            case Attempt.RefusedRequest<Void> refused -> refused.problem().status() < 500 ? PodState.UNKNOWN : PodState.DOWN;
            case Attempt.TlsFailed<Void> _,Attempt.Cancelled<Void> _ -> PodState.UNKNOWN;
            case Attempt.NotSent<Void> _,Attempt.Lost<Void> _ -> PodState.DOWN;
        };
    }
}
