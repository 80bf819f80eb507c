package dev.raftd.ctl.command.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence;
import dev.raftd.api.IncidentsResponse.Incident;
import dev.raftd.api.IncidentsResponse;
import dev.raftd.api.Member;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.MemberConnections;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.survey.ClusterSurvey;
import dev.raftd.why.CauseCode;
import dev.raftd.why.ClusterEvidence;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WhyCommandTest {
    private final FakeMember one = new FakeMember();
    private final FakeMember two = new FakeMember();

    @AfterEach
    void close() {
        one.close();
        two.close();
    }

    /// Member 1 is the leader, member 2 a voter. Member 3 is a learner without a client URL.
    private Evidence evidence(long id, String urlOfTwo, long applied) {
        return Samples.evidence(Samples.status(id, 1, 120, applied), Samples.member(1, one.url(), true),
                Samples.member(2, urlOfTwo, false), Samples.member(3, null, false));
    }

    @Test
    void queriesAllMembersAtTheirAdvertisedUrls() {
        one.on("GET /v1/why?index=0", evidence(1, two.url(), 120));
        two.on("GET /v1/why?index=0", evidence(2, two.url(), 100));
        Run run = Ctl.at(one.url()).run("why");
        assertThat(run.status()).isZero();
        assertThat(two.requests()).hasSize(1);
        assertThat(run.out())
                .startsWith(
                        "entry 122, the newest, is not committed\n  needs 2 of {1,2}; has {1}\nin progress: member 2 is writing ")
                .doesNotContain("cause")
                .contains(
                        "\nVOTER  DONE  REASON     DETAIL\n1      yes   -          it has the entry and is the leader\n2      no    in_flight  ")
                .contains("member 3 did not answer: it has not announced a client URL");
    }

    @Test
    void aScreenBeginsWithTheVerdictUnlessTheQuestionIsAboutOneEntry() {
        one.on("GET /v1/why?index=0", evidence(1, two.url(), 120)).on("GET /v1/why?index=5", evidence(1, two.url(), 120));
        two.on("GET /v1/why?index=0", evidence(2, two.url(), 100)).on("GET /v1/why?index=5", evidence(2, two.url(), 100));
        Ctl screen = Ctl.at(one.url()).onScreen();
        assertThat(screen.run("why").out()).startsWith("member 3 does not answer\nin progress: ");
        assertThat(screen.run("why", "5").out()).startsWith("entry 5 is ");
    }

    @Test
    void queriesAnUnreachableLeaderThroughAFollower() {
        String closed = FakeMember.closedUrl();
        Member leader = Samples.member(1, closed, true);
        Member follower = Samples.member(2, two.url(), false);
        two.on("GET /v1/why?index=0", Samples.evidence(Samples.status(2, 1, 122, 122), leader, follower));
        assertThat(Ctl.at(two.url()).run("why").out())
                .startsWith("member 1 leads, as member 2 reports, but does not answer at " + closed + "; entry 122 is committed\n");
        assertThat(Ctl.at(two.url()).run("status").out())
                .contains("member 1 leads, as member 2 reports, but does not answer at " + closed + "; send requests to the other members");
        two.on("GET /v1/why?index=0&leader=true", Samples.evidence(Samples.status(1, 1, 122, 122), leader, follower));
        assertThat(Ctl.at(two.url()).run("why").out()).startsWith("entry 122, the newest, is ")
                .contains("client_port_silent: member 1 is running, but does not answer at " + closed);
        assertThat(Ctl.at(two.url()).run("status").out()).contains("\nmember 1 leads term 3; its view of the peers:\n", "\n1   Leader ",
                "member 1 is the leader, but can be reached only through another member; send requests to the other members");
    }

    @Test
    void theDelayOfTheFirstCauseIsShown() {
        String evidence = FakeMember.json(Samples.evidence(Samples.status(1, 1, 122, 122), Samples.member(1, one.url(), true)));
        one.text("GET /v1/why?index=0", 200, "application/json", evidence.replace("\"throttledMillis\":0", "\"throttledMillis\":8000"));
        assertThat(Ctl.at(one.url()).run("why").out()).contains("cause     cpu_starved: ", "\ndelay     about 80 ms\nnext      ");
    }

    /// Member 2 accepts requests and does not answer them; packets to member 3 are dropped.
    @Test
    @Tag("full")
    @Tag("soak-deadlines")
    void statusDoesNotWaitForSilentMembersUntilTheTimeout() throws IOException {
        try (DroppingPort three = new DroppingPort()) {
            two.stall("GET /v1/why?index=0");
            Member[] members = {Samples.member(1, one.url(), true), Samples.member(2, two.url(), false),
                    Samples.member(3, three.url(), false)};
            // they fall silent just before the survey
            one.on("GET /v1/why?index=0", Samples.evidence(Samples.status(1, 1, 122, 122), members))
                    .on("GET /v1/why?index=0", Samples.evidence(Samples.status(1, 1, 122, 122), 60_000, members));
            assertThat(Ctl.at(one.url(), two.url(), three.url()).realDeadlines().run("status", "--timeout", "30m").out()).contains(
                    "\n1   Leader ",
                    "member 2: " + two.url() + ": no answer", "member 3: " + three.url() + ": ");
        }
    }

    @Test
    void statusGivesUpOnASilentClusterAtTheTimeout() {
        one.stall("GET /v1/why?index=0");
        Run run = Ctl.at(one.url()).realDeadlines().run("status", "--timeout", "200ms");
        assertThat(run.err()).startsWith("raftctl: unreachable: no endpoint answered: " + one.url() + ": no answer within 200 ms");
        assertThat(run.status()).isEqualTo(3);
    }

    /// Both members answer only after the usual limit of 1.5 s, and the second is asked only after the first has answered.
    @Test
    @Tag("full")
    @Tag("gate")
    void statusWaitsForASlowCluster() {
        Member[] members = {Samples.member(1, one.url(), true), Samples.member(2, two.url(), false)};
        one.slow("GET /v1/why?index=0", Duration.ofMillis(3_000), Samples.evidence(Samples.status(1, 1, 122, 122), members));
        two.slow("GET /v1/why?index=0", Duration.ofMillis(1_600), Samples.evidence(Samples.status(2, 1, 122, 122), members));
        Run run = Ctl.at(one.url()).realDeadlines().run("status", "--timeout", "30m");
        assertThat(run.err()).isEmpty();
        assertThat(run.out()).contains("\n1   Leader ", "\n2   Follower ").doesNotContain("no answer");
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void statusWaitsForASlowMemberThatTheOthersHearFrom() {
        Member[] members = {Samples.member(1, one.url(), true), Samples.member(2, two.url(), false)};
        one.on("GET /v1/why?index=0", Samples.evidence(Samples.status(1, 1, 122, 122), members));
        two.slow("GET /v1/why?index=0", Duration.ofSeconds(4), Samples.evidence(Samples.status(2, 1, 122, 122), members));
        assertThat(Ctl.at(one.url()).realDeadlines().run("status", "--timeout", "30m").out()).contains("\n2   Follower ")
                .doesNotContain("no answer");
    }

    @Test
    void whatASilentMemberHasIsUnknown() {
        one.on("GET /v1/why", Samples.evidence(Samples.status(1, 1, 122, 122), Samples.member(1, one.url(), true),
                Samples.member(2, FakeMember.closedUrl(), false)));
        assertThat(Ctl.at(one.url()).run("why", "50").out()).containsPattern("\n2 +unknown ").doesNotContain("not applied");
        assertThat(Ctl.at(one.url()).run("why", "50", "-o", "json").out()).contains("{\"id\":2,\"has\":false,\"unknown\":true,");
        assertThat(Ctl.at(one.url()).run("why", "--watches").out()).contains("the watches on member 2 are unknown");
        assertThat(Ctl.at(one.url()).run("status").out()).containsPattern("watches \\d+ or more");
    }

    /// The lock delays the request inside the client, like the class loading of a new JVM on a busy machine.
    @Test
    @Tag("full")
    @Tag("soak-deadlines")
    void surveyDoesNotCountTheClientsOwnDelayAgainstAMember() throws Exception {
        one.on("GET /v1/why?index=0", Samples.evidence(Samples.status(1, 1, 122, 122), Samples.member(1, one.url(), true)));
        try (MemberConnections transport = new MemberConnections(); ExecutorService executor = Executors.newSingleThreadExecutor()) {
            Cluster cluster = new Cluster(transport, List.of(one.endpoint()), Duration.ofMinutes(3));
            assertThat(new ClusterSurvey(cluster, 0).collect().evidence()).hasSize(1);
            Duration limit = Duration.ofSeconds(2);
            Future<ClusterEvidence> survey;
            synchronized (transport) {
                survey = executor.submit(() -> ClusterSurvey.within(limit, cluster).collect());
                assertThatThrownBy(() -> survey.get(limit.toMillis() + 300, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
            }
            assertThat(survey.get().evidence()).hasSize(1);
        }
    }

    /// The second member is asked after 700 ms, so the survey waits less for it than in total.
    @Test
    @Tag("full")
    @Tag("soak-deadlines")
    void statusReportsHowLongItWaitedForASilentMember() {
        two.stall("GET /v1/why?index=0");
        one.slow("GET /v1/why?index=0", Duration.ofMillis(700), Samples.evidence(Samples.status(1, 1, 122, 122), 60_000,
                Samples.member(1, one.url(), true), Samples.member(2, two.url(), false)));
        long startNanos = System.nanoTime();
        String out = Ctl.at(one.url()).realDeadlines().run("status").out();
        long waitMillisMax = Duration.ofNanos(System.nanoTime() - startNanos).toMillis() - 700;
        Matcher wait = Pattern.compile("no answer within (\\d+) ms").matcher(out);
        assertThat(wait.find()).as(out).isTrue();
        assertThat(Long.parseLong(wait.group(1))).isPositive().isLessThanOrEqualTo(waitMillisMax);
    }

    @Test
    @Tag("full")
    @Tag("soak-deadlines")
    void aLateFirstAnswerExtendsOnlyASurveyWithoutADeadline() throws CommandException {
        Member[] members = {Samples.member(1, one.url(), true), Samples.member(2, two.url(), false)};
        one.slow("GET /v1/why?index=0", Duration.ofMillis(3_000), Samples.evidence(Samples.status(1, 1, 122, 122), members));
        two.slow("GET /v1/why?index=0", Duration.ofMillis(2_500), Samples.evidence(Samples.status(2, 1, 122, 122), members));
        try (MemberConnections connections = new MemberConnections()) {
            Cluster cluster = new Cluster(connections, List.of(one.endpoint()), Duration.ofMinutes(1));
            assertThat(new ClusterSurvey(cluster, 0).collect().silent()).isEmpty();
            assertThat(ClusterSurvey.within(Duration.ofSeconds(5), cluster).collect().silent()).hasSize(1);
        }
    }

    @Test
    void incidentsOfAllMembersAreOneTimeline() {
        Member[] members = {Samples.member(1, one.url(), true), Samples.member(2, two.url(), false)};
        one.on("GET /v1/why?index=0", Samples.evidence(Samples.status(1, 1, 122, 122), members)).on("GET /v1/incidents",
                new IncidentsResponse(1, List.of(new Incident(2_000, "exited", 2, "member 2 ended with status 78 (corrupt)")), List.of()));
        two.on("GET /v1/why?index=0", Samples.evidence(Samples.status(2, 1, 122, 122), members)).on("GET /v1/incidents",
                new IncidentsResponse(2, List.of(new Incident(3_000, "started", 2, "this member started")), List.of()));
        for (String[] words : new String[][]{{"why", "--since", "30m"}, {"history"}}) {
            Run run = Ctl.at(one.url()).run(words);
            assertThat(run.status()).as(run.err()).isZero();
            assertThat(run.out()).startsWith("incidents since ")
                    .containsSubsequence("  1           exited   2       member 2 ended with status 78 (corrupt)\n",
                            "  2           started  2       this member started\n");
        }
        assertThat(requestedMillis()).isBetween(Duration.ofMinutes(59).toMillis(), Duration.ofMinutes(61).toMillis());
        assertThat(Ctl.at(one.url()).run("why", "--since", "noon").err()).startsWith("raftctl: usage: --since: 'noon' is not ");
    }

    @Test
    void incidentsNameTheMembersThatDidNotAnswer() {
        one.on("GET /v1/why?index=0", evidence(1, FakeMember.closedUrl(), 120)).on("GET /v1/incidents",
                new IncidentsResponse(1, List.of(), List.of()));
        Ctl.Run run = Ctl.at(one.url()).run("history");
        assertThat(run.status()).isEqualTo(ExitCode.INCOMPLETE);
        assertThat(run.out()).startsWith("no incidents since ")
                .endsWith("\nmember 2 did not answer; its incidents are missing\nmember 3 did not answer; its incidents are missing\n");
    }

    /// The period of the last request for incidents.
    private long requestedMillis() {
        String target = one.requests().getLast().getTarget();
        return System.currentTimeMillis() - Long.parseLong(target.substring(target.indexOf('=') + 1));
    }

    /// A port whose accept queue is full, so the kernel drops further connection requests.
    private static final class DroppingPort implements AutoCloseable {
        private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        private final List<Socket> waiting = new ArrayList<>();

        DroppingPort() throws IOException {
            try {
                while (true) {
                    Socket socket = new Socket();
                    waiting.add(socket);
                    socket.connect(server.getLocalSocketAddress(), 100);
                }
            } catch (SocketTimeoutException e) {
                // the queue is full
            }
        }

        String url() {
            return "http://127.0.0.1:" + server.getLocalPort();
        }

        @Override
        public void close() throws IOException {
            for (Socket socket : waiting) {
                socket.close();
            }
            server.close();
        }
    }

    @Test
    void reportsEndpointsOfDifferentClusters() {
        one.on("GET /v1/why?index=0", Samples.evidence(Samples.status(1, 1, 122, 122), Samples.member(1, one.url(), true)));
        Evidence other = Samples.evidence(Samples.status(1, 1, 5, 5), Samples.member(1, two.url(), true));
        two.on("GET /v1/why?index=0", new Evidence(1, "c2", other.tickMillis(), other.electionTicks(), null, other.role(), other.term(),
                other.lead(), other.leaderChanges(), other.starts(), other.members(), other.status(), other.election(), other.leading(),
                other.waiting(),
                other.entry(),
                other.loop(), other.cpu(), other.writer(), other.heard(), other.links(), null, null, null));
        assertThat(Ctl.at(one.url(), two.url()).run("why").out()).contains("wrong_cluster: the endpoints belong to different clusters: "
                + two.url() + " is a member of c2, the others of c1").contains("pass the endpoints of one cluster with -e");
    }

    @Test
    void jsonContainsTheCauseCodes() {
        one.on("GET /v1/why?index=122", evidence(1, null, 120));
        Run run = Ctl.at(one.url()).run("why", "122", "-o", "json");
        assertThat(run.out())
                .startsWith("{\"index\":122,\"answer\":\"entry 122 is not committed\",\"healthy\":false,\"quorum\":[\"needs 2 of")
                .contains("\"causes\":[{\"code\":\"").contains("\"how\":\"NO_URL\"");
    }

    @Test
    void diagnosesReads() {
        one.on("GET /v1/why?index=0", evidence(1, two.url(), 120));
        two.on("GET /v1/why?index=0", evidence(2, two.url(), 120));
        assertThat(Ctl.at(one.url()).run("why", "--read").out())
                .startsWith("no read is waiting: a majority confirms the leadership of member 1\n");
    }

    @Test
    void reportsMembersWithoutDiagnosisSupport() {
        one.on("GET /v1/why?index=0", evidence(1, two.url(), 120));
        two.refuse("GET /v1/why?index=0", ErrorCode.NOT_FOUND, null);
        assertThat(Ctl.at(one.url()).run("why").out()).contains("member 2 did not answer: not_found");
    }

    @Test
    void failsIfNoMemberAnswers() {
        Run run = Ctl.at(FakeMember.closedUrl()).run("why");
        assertThat(run.status()).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(run.err()).startsWith("raftctl: unreachable: no endpoint answered: http://127.0.0.1:").contains("connection refused");
    }

    @Test
    void explainsEveryCause() {
        Run all = Ctl.alone().run("why", "--explain");
        assertThat(all.out().lines().skip(1).filter(line -> !line.startsWith(" "))).hasSize(CauseCode.values().length);
        for (CauseCode code : CauseCode.values()) {
            assertThat(Ctl.alone().run("why", "--explain", code.toString()).out()).startsWith(code + "\n  ")
                    .contains("\nwhat not to do\n  ");
        }
        assertThat(Ctl.alone().run("why", "--explain", "one_way", "-o", "json").out()).startsWith("{\"code\":\"one_way\",\"next\":\"");
    }

    @Test
    void manualPageListsEveryCause() throws IOException {
        String page = Files.readString(Path.of(System.getProperty("top.dir"), "man", "raftctl-why.1")).replace("\\", "");
        assertThat(Stream.of(CauseCode.values()).map(CauseCode::toString)).allMatch(page::contains);
    }

    @Test
    void rejectsInvalidArguments() {
        assertThat(Stream.of("0", "-1", "x").map(index -> Ctl.alone().run("why", index).status())).containsOnly(ExitCode.USAGE);
        assertThat(Ctl.alone().run("why", "1", "--read").err())
                .isEqualTo("raftctl: usage: INDEX and --read cannot be combined; see 'raftctl why --help'\n");
        assertThat(Ctl.alone().run("why", "--explain", "nonsense").err())
                .isEqualTo("raftctl: usage: unknown code 'nonsense'; 'raftctl why --explain' lists them\n");
    }

    @Test
    void anEndpointOnTheMachineOfANewMemberCountsAsItsClientUrl() {
        String closed = FakeMember.closedUrl().replace("127.0.0.1", "localhost");
        one.on("GET /v1/why?index=0", Samples.evidence(Samples.status(1, 1, 122, 122), Samples.member(1, one.url(), true),
                new Member(3, "http://localhost:2380", null, true, false, null, null, List.of())));
        assertThat(Ctl.at(one.url(), closed).run("why").out()).contains("member 3 did not answer").doesNotContain("has not announced");
    }
}
