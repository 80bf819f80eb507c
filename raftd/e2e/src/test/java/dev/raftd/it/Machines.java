package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Paths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Starts members by name, with the addresses, lists and directories that a test chooses. Closing it kills them.
final class Machines implements AutoCloseable {
    private final Path dir;
    private final List<Member> started = new ArrayList<>();

    Machines(Path dir) {
        this.dir = dir;
    }

    static List<String> urls(int count) {
        return Dist.freePorts(count).stream().map(port -> "http://127.0.0.1:" + port).toList();
    }

    Path data(int number) {
        return dir.resolve("data " + number);
    }

    /// Starts member `number` of the list, counted from 1, on a new client port.
    Member start(int number, List<String> peerUrls, String... options) throws IOException {
        return start(number, data(number), peerUrls, options);
    }

    Member start(int number, Path data, List<String> peerUrls, String... options) throws IOException {
        Member member = create(number, data, peerUrls, options);
        member.start();
        return member;
    }

    Member create(int number, Path data, List<String> peerUrls, String... options) {
        String client = urls(1).getFirst();
        String list = IntStream.range(0, peerUrls.size()).mapToObj(i -> "m" + (i + 1) + "=" + peerUrls.get(i))
                .collect(Collectors.joining(","));
        List<String> words = Dist.command("raftd", "etcd", "--name=m" + number, "--initial-cluster=" + list,
                "--listen-peer-urls=" + peerUrls.get(number - 1), "--listen-client-urls=" + client, "--data-dir=" + data,
                "--segment-size=1MiB", "--reserve-size=0");
        words.addAll(List.of(options));
        Member member = new Member(number, client, dir.resolve("m" + number + "-" + started.size() + ".log"), words, Map.of());
        started.add(member);
        return member;
    }

    List<Member> startAll(List<String> peerUrls, String... options) throws IOException {
        List<Member> members = new ArrayList<>();
        for (int number = 1; number <= peerUrls.size(); number++) {
            members.add(start(number, peerUrls, options));
        }
        members.forEach(Member::awaitStartOrExit);
        return members;
    }

    /// Starts a new cluster, and returns when each member has the key `kept` and has noted its address.
    List<Member> found(List<String> peerUrls, String... options) throws IOException {
        List<Member> members = startAll(peerUrls, options);
        for (Member member : members) {
            write(member, "kept");
            await("the note of the address", () -> Files.exists(data((int) member.id).resolve("address")));
        }
        return members;
    }

    void write(Member member, String key) {
        member.awaitStartOrExit();
        await("a write through m" + member.id, () -> member.put(key, "value", key).statusCode() == 200);
    }

    void awaitKey(Member member, String key) {
        member.awaitStartOrExit();
        await("the key " + key + " on m" + member.id, () -> member.get(Paths.KV + "/" + key).statusCode() == 200);
    }

    /// Returns the output of `raftctl why` once it has all the texts.
    String awaitWhy(List<Member> members, String... texts) {
        String endpoints = members.stream().map(member -> member.clientUrl).collect(Collectors.joining(","));
        String[] output = {""};
        RealCluster.await("why to show " + List.of(texts), () -> {
            output[0] = Dist.run("raftctl", "why", "-e", endpoints).out();
            return Stream.of(texts).allMatch(output[0]::contains);
        }, () -> output[0] + Member.outputs(started));
        return output[0];
    }

    void await(String what, RealCluster.Condition condition) {
        RealCluster.await(what, condition, () -> Member.outputs(started));
    }

    /// Runs a script beside the data directories, and returns its output.
    String shell(String script) throws IOException, InterruptedException {
        Dist.Result result = Dist.run("",
                List.of("sh", "-ec", "cd \"$0\"; PATH=$1/bin:$PATH; " + script, dir.toString(), Dist.HOME.toString()));
        assertThat(result.status()).as("%s: %s", script, result).isZero();
        return result.out();
    }

    /// Runs the commands in a printed text that start with these words.
    void follow(String advice, String words) throws IOException, InterruptedException {
        List<String> commands = Pattern.compile(words + "[^;\"\\n]*").matcher(advice).results().map(MatchResult::group).toList();
        assertThat(commands).as(advice).isNotEmpty();
        shell(String.join("\n", commands));
    }

    @Override
    public void close() {
        started.forEach(Member::close);
    }
}
