package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.Modules;
import dev.raftd.ctl.command.CommandTree;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.Session;
import dev.raftd.server.start.command.Main;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

/// An operator can use every flag that a message, an alert rule or the manual names, whichever command runs the member.
final class AdvisedFlagsTest {
    private static final Path TOP = Path.of(System.getProperty("top.dir"));
    private static final Pattern FLAG = Pattern.compile("(?<![\\w-])--[a-z][a-z0-9-]+[a-z0-9](?![\\w-])");
    private static final Pattern STRING = Pattern.compile("(?s)\"{3}.*?\"{3}|\"(?:\\\\.|[^\"\\\\\n])*+\"");
    private static final Pattern MEMBER_COMMAND = Pattern.compile("raftd (?:start|etcd) (?:\\\\\n|[^\n`'\";|])*+");
    /// Flags of other programs, flags of etcd and etcdctl that the texts describe as having no effect, and a placeholder.
    private static final Set<String> FOREIGN = Set.of("--gate", "--aot", "--etcd-servers", "--providers", "--from-file", "--no-hooks",
            "--reuse-values", "--set", "--replicas", "--peer-urls", "--config", "--control-plane", "--etcd-upgrade", "--patches",
            "--no-block", "--conformance", "--library", "--benchmarks", "--arm64", "--newest-jdk",
            "--now", "--read-only", "--nofile", "--pid", "--ulimit", "--client-cert-file", "--client-key-file", "--enable-grpc-gateway",
            "--max-wals", "--max-snapshots", "--v2-deprecation", "--hex", "--flag", "--set-json", "--show-managed-fields",
            "--encryption-provider-config", "--etcd-prefix", "--enable-native-access");

    @Test
    void everyNamedFlagOfAMemberWorksInBothCommands() throws IOException {
        CommandSpec raftd = Main.commandLine().getCommandSpec();
        Set<String> start = flags(raftd.removeSubcommand("start").getCommandSpec());
        Set<String> etcd = flags(raftd.removeSubcommand("etcd").getCommandSpec());
        LineOutput nowhere = new LineOutput(new PrintStream(OutputStream.nullOutputStream()), false);
        Set<String> others = flags(
                new CommandTree(new Session(InputStream.nullInputStream(), nowhere, nowhere, false, Map.of())).commands());
        others.addAll(flags(raftd));
        others.addAll(FOREIGN);
        others.removeIf(flag -> start.contains(flag) || etcd.contains(flag));

        Map<String, Path> named = new TreeMap<>();
        for (Path root : Stream.concat(Modules.directories("src/main").stream(),
                Stream.of("README.md", "SECURITY.md", "docs", "raftd/dist/chart", "raftd/dist/debian").map(TOP::resolve)).toList()) {
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.filter(f -> f.toString().matches(".*\\.(md|txt|java|ya?ml|json|service)")).toList()) {
                    String content = Files.readString(file);
                    String text = file.toString().endsWith(".java") ? String.join("\n", matches(STRING, content).toList()) : content;
                    matches(FLAG, text).filter(flag -> !others.contains(flag)).forEach(flag -> named.put(flag, file));
                    matches(MEMBER_COMMAND, text).flatMap(line -> matches(FLAG, line)).forEach(flag -> named.put(flag, file));
                }
            }
        }
        assertThat(named).containsKeys("--quota", "--max-connections", "--snapshot-log-size", "--snapshot-rate", "--max-request-bytes");
        named.keySet().removeIf(flag -> start.contains(flag) && etcd.contains(flag));
        assertThat(named).as("flags that 'raftd start' or 'raftd etcd' lacks").isEmpty();
    }

    private static Stream<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(MatchResult::group);
    }

    private static Set<String> flags(CommandSpec command) {
        Set<String> flags = new HashSet<>(command.optionsMap().keySet());
        flags.addAll(command.negatedOptionsMap().keySet());
        command.subcommands().values().forEach(subcommand -> flags.addAll(flags(subcommand.getCommandSpec())));
        return flags;
    }
}
