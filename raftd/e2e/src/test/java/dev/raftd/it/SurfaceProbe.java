package dev.raftd.it;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Sends the requests and runs the commands of a [Surface], and describes each result by facts of the same form.
final class SurfaceProbe implements AutoCloseable {
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Member member;
    private String lease = "1";

    SurfaceProbe(Member member) {
        this.member = member;
    }

    /// `ID` stands for the last lease granted over HTTP, and `LEADER` for the member.
    Set<String> facts(String probe) throws IOException, InterruptedException {
        String line = probe.replaceAll("\\bID\\b", lease).replace("LEADER", Long.toString(member.id))
                .replace("PORT", Dist.freePorts(1).getFirst().toString());
        if (line.equals("metric")) {
            return member.get("/metrics").body().lines().filter(l -> l.startsWith("# TYPE ")).map(l -> l.substring("# TYPE ".length()))
                    .collect(Collectors.toSet());
        }
        return line.startsWith("raftctl ") ? run(line.substring("raftctl ".length())) : send(line);
    }

    /// JSON at the end of the line is the command's input.
    private Set<String> run(String line) throws IOException, InterruptedException {
        String[] parts = line.split(" (?=\\{)", 2);
        List<String> command = Dist.command("raftctl", "-e", member.clientUrl, "-o", "json", "--timeout", "2m");
        command.addAll(List.of(parts[0].split(" ")));
        Dist.Result result = Dist.run(parts.length > 1 ? parts[1] : "", command);
        Set<String> facts = new TreeSet<>(Set.of("exit=" + result.status()));
        for (String json : (result.out() + result.err()).lines().filter(l -> l.startsWith("{") || l.startsWith("[{")).toList()) {
            describe("", Member.JSON.readTree(json), facts);
        }
        return facts;
    }

    private Set<String> send(String line) throws IOException, InterruptedException {
        String[] parts = line.split(" ", 3);
        HttpRequest request = HttpRequest.newBuilder(URI.create(member.clientUrl + parts[1])).header("Content-Type", "application/json")
                .method(parts[0], HttpRequest.BodyPublishers.ofString(parts.length > 2 ? parts[2] : "")).build();
        HttpResponse<InputStream> response = http.send(request, HttpResponse.BodyHandlers.ofInputStream());
        Set<String> facts = new TreeSet<>(Set.of("status=" + response.statusCode()));
        String type = response.headers().firstValue("Content-Type").orElse("");
        try (BufferedReader body = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
            if (type.contains("event-stream")) {
                // The first frame has no messages.
                for (String event : body.lines().filter(l -> l.startsWith("data:")).limit(3).toList()) {
                    describe("", Member.JSON.readTree(event.substring("data:".length())), facts);
                }
            } else if (type.contains("json") && line.startsWith("GET /v1/backup")) {
                // Lines of progress come before the result.
                for (String json : body.lines().toList()) {
                    describe("", Member.JSON.readTree(json), facts);
                }
            } else if (type.contains("json")) {
                JsonNode json = Member.JSON.readTree(body.readLine());
                describe("", json, facts);
                if (line.startsWith("GET /v1/watch") && line.contains("after=")) {
                    // The first frame only confirms the watch.
                    describe("", Member.JSON.readTree(body.readLine()), facts);
                }
                lease = line.startsWith("POST /v1/leases {") ? json.path("id").asText(lease) : lease;
            }
        }
        return facts;
    }

    /// A field that was null or empty in a release may have a value in this run, so a value also has these types.
    private static void describe(String path, JsonNode json, Set<String> facts) {
        facts.add(path + ":null");
        if (json.isObject()) {
            facts.add(path + ":{}");
            json.properties().forEach(field -> describe(path + "." + field.getKey(), field.getValue(), facts));
        } else if (json.isArray()) {
            facts.add(path + ":[]");
            json.forEach(element -> describe(path + "[]", element, facts));
        } else if (!json.isNull()) {
            facts.add(path + (json.isNumber() ? ":number" : json.isBoolean() ? ":bool" : ":string"));
        }
        if (path.equals(".code")) {
            facts.add("code=" + json.asText());
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
