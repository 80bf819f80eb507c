package dev.raftd.it;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.ApiJson;
import dev.raftd.api.Paths;
import dev.raftd.api.StatusResponse;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A `raftd` process that can be killed and restarted with the same data.
public final class Member implements AutoCloseable {
    public static final ObjectMapper JSON = ApiJson.lenient();
    private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(Dist.WAIT_SECONDS))
            .build();

    public final long id;
    public final String clientUrl;
    private final Path log;
    private final List<String> command;
    private final Map<String, String> environment;
    private @Nullable Process process;
    private @Nullable String authorization;
    private long earlierOutput;
    private Duration requestTimeout = Duration.ofSeconds(Dist.WAIT_SECONDS);

    /// @param peerOptions `--peers` or `--join`, with its value
    Member(long id, String peerUrl, int clientPort, Path dir, String... peerOptions) {
        this(id, "http://127.0.0.1:" + clientPort, dir.resolve("raftd-" + id + ".log"), new ArrayList<>(), Map.of());
        command.addAll(Dist.command("raftd", "start", "--id", Long.toString(id), "--listen-client", clientUrl, "--listen-peer", peerUrl,
                "--data-dir", dir.resolve("node-" + id).toString()));
        command.addAll(List.of(peerOptions));
    }

    /// A cluster of one member, which is not started yet.
    public static Member alone(Path dir, Map<String, String> environment, String... options) {
        List<Integer> ports = Dist.freePorts(2);
        String peerUrl = "http://127.0.0.1:" + ports.get(0);
        return new Member(1, peerUrl, ports.get(1), dir,
                Stream.concat(Stream.of("--peers", "1=" + peerUrl), Stream.of(options)).toArray(String[]::new))
                .withCommand(command -> command, environment);
    }

    /// @param command     the complete command line
    /// @param environment additional environment variables
    public Member(long id, String clientUrl, Path log, List<String> command, Map<String, String> environment) {
        this.id = id;
        this.clientUrl = clientUrl;
        this.log = log;
        this.command = command;
        this.environment = environment;
    }

    /// Returns the same member with a different command line. Only one of the two may run at a time.
    ///
    /// @param change changes the command line
    /// @param more   additional environment variables
    public Member withCommand(UnaryOperator<List<String>> change, Map<String, String> more) {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(more);
        Member changed = new Member(id, clientUrl, log, change.apply(List.copyOf(command)), all);
        changed.requestTimeout = requestTimeout;
        return changed;
    }

    /// For tests that send requests to a paused or unreachable member.
    public void requestTimeout(Duration timeout) {
        requestTimeout = timeout;
    }

    /// Sends the following requests as this user.
    public void logIn(String user, String password) {
        authorization = "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    public int clientPort() {
        return URI.create(clientUrl).getPort();
    }

    public void start() throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().putAll(environment);
        earlierOutput = Files.exists(log) ? Files.size(log) : 0;
        process = builder.start();
    }

    /// Waits until the started process serves requests, or has exited.
    public void awaitStartOrExit() {
        RealCluster.await("member " + id + " to start or exit", () -> !isRunning() || hasStarted(), this::output);
    }

    /// Like [#awaitStartOrExit], but also returns if the member waits for an old cluster to end.
    public void awaitEndOfStart() {
        RealCluster.await("member " + id + " to start, exit or wait",
                () -> !isRunning() || hasStarted() || newOutput().contains("waits to found"), this::output);
    }

    /// Whether the process is running and has finished its start.
    public boolean hasStarted() throws IOException {
        return isRunning() && newOutput().contains(" ready: ");
    }

    private String newOutput() throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(earlierOutput);
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /// Sends SIGKILL and waits until the process has exited.
    public void kill() {
        running().destroyForcibly().onExit().join();
        process = null;
    }

    /// Sends SIGTERM, waits, and returns the exit status.
    public int stop() throws InterruptedException, IOException {
        Process p = running();
        p.destroy();
        if (!p.waitFor(Dist.WAIT_SECONDS, TimeUnit.SECONDS)) {
            throw new AssertionError("member " + id + " did not stop: " + output());
        }
        process = null;
        return p.exitValue();
    }

    /// Waits until the process exits without being stopped, and returns its status.
    int awaitExit() throws InterruptedException, IOException {
        if (!running().waitFor(Dist.WAIT_SECONDS, TimeUnit.SECONDS)) {
            throw new AssertionError("member " + id + " did not exit: " + output());
        }
        int status = running().exitValue();
        process = null;
        return status;
    }

    @Override
    public void close() {
        if (isRunning()) {
            kill();
        }
    }

    public boolean isRunning() {
        return process != null && process.isAlive();
    }

    public long pid() {
        return running().pid();
    }

    /// Runs an action when the current process exits.
    public void onEnd(Runnable action) {
        running().onExit().thenRun(action);
    }

    /// The exit status of a process that was not stopped by the test; null while it runs, and after [#kill] and [#stop].
    public @Nullable Integer exitStatus() {
        return process == null || process.isAlive() ? null : Integer.valueOf(process.exitValue());
    }

    public String output() throws IOException {
        return Files.exists(log) ? Files.readString(log) : "";
    }

    /// What all these processes have printed, for the message of a failed test.
    public static String outputs(Collection<Member> members) {
        StringBuilder all = new StringBuilder();
        for (Member member : members) {
            all.append("--- ").append(member.log.getFileName()).append('\n').append(RealCluster.quietly(member::output));
        }
        return all.toString();
    }

    private Process running() {
        if (process == null) {
            throw new IllegalStateException("member " + id + " is not running");
        }
        return process;
    }

    public HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send(request(path).GET().build());
    }

    public <T> T get(String path, Class<T> type) throws IOException, InterruptedException {
        HttpResponse<String> response = get(path);
        if (response.statusCode() != 200) {
            throw new IOException("GET " + path + " on member " + id + ": " + response.body());
        }
        return JSON.readValue(response.body(), type);
    }

    /// Waits until the member can serve a read, which needs a leader, and returns that response.
    <T> T awaitRead(String path, Class<T> type) throws IOException {
        List<HttpResponse<String>> last = new ArrayList<>();
        RealCluster.await("member " + id + " to serve " + path, () -> {
            last.clear();
            last.add(get(path));
            return last.getFirst().statusCode() == 200;
        }, () -> last.getFirst().body() + "\n" + output());
        return JSON.readValue(last.getFirst().body(), type);
    }

    /// Makes the member load the classes for its evidence. On a busy machine, that can take longer than `raftctl status` and `why` wait.
    public void warmUp() {
        RealCluster.await("the evidence of member " + id, () -> get(Paths.WHY).statusCode() == 200, this::output);
    }

    public StatusResponse status() throws IOException, InterruptedException {
        return get(Paths.STATUS, StatusResponse.class);
    }

    /// The value of a series in `/metrics`, such as `name{label="value"}`.
    public double metric(String series) throws IOException, InterruptedException {
        return get(Paths.METRICS).body().lines().filter(line -> line.startsWith(series + " ")).findAny()
                .map(line -> Double.valueOf(line.substring(series.length() + 1)))
                .orElseThrow(() -> new AssertionError("no metric " + series));
    }

    public HttpResponse<String> put(String key, String value, String idempotencyKey) throws IOException, InterruptedException {
        String body = "{\"value\":\"" + value + "\"}";
        return send(request(Paths.KV + "/" + key).header("Content-Type", "application/json")
                .header(Paths.IDEMPOTENCY_KEY, idempotencyKey).PUT(HttpRequest.BodyPublishers.ofString(body)).build());
    }

    public HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        return send(request(path).header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(body)).build());
    }

    public HttpResponse<String> delete(String path) throws IOException, InterruptedException {
        return send(request(path).header("Content-Type", "application/json").DELETE().build());
    }

    private HttpRequest.Builder request(String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(clientUrl + path)).timeout(requestTimeout);
        return authorization == null ? request : request.header("Authorization", authorization);
    }

    private static HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    }
}
