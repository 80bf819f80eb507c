package dev.raftd.it;

import static dev.raftd.it.BuiltPackages.output;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.process.ExitStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Takes the Debian package through its life with the real dpkg, in a private root. No systemd runs there: the test starts the unit's
/// command itself, and a script records the calls of `systemctl`.
@Tag("full")
@Tag("soak-packages")
@Timeout(900)
final class DebianPackageIT {
    private static final String PATH = "PATH=/usr/sbin:/usr/bin:/sbin:/bin";
    private static final String UNIT = "/usr/lib/systemd/system/raftd.service";
    private static final String SETTINGS = "/etc/raftd/raftd.yaml";

    @TempDir
    Path dir;

    @Test
    void theDataSurvivesAnUpgradeARemovalAndAPurge() throws Exception {
        BuiltPackages.assumeInstalled("dpkg", "systemd-analyze", "python3");
        Path deb = BuiltPackages.file("*.deb");
        try (PrivateRoot root = PrivateRoot.overlay(dir)) {
            Files.copy(deb, root.path("/tmp/raftd.deb"));
            shell(root, """
                    dpkg --no-triggers --purge raftd
                    rm -rf /var/lib/raftd /usr/sbin/policy-rc.d /etc/dpkg/dpkg.cfg.d/*
                    mkdir -p /run/systemd/system
                    printf '#!/bin/sh\\necho "$*" >>/tmp/systemctl.log\\n' >/usr/bin/systemctl
                    chmod +x /usr/bin/systemctl
                    """);

            assertThat(shell(root, "dpkg --no-triggers --install /tmp/raftd.deb")).contains("systemctl enable --now raftd");
            assertThat(systemctlCalls(root)).contains("daemon-reload").doesNotContain("start", "enable");
            assertThat(shell(root, "stat -c '%U:%G %a' /var/lib/raftd; dpkg --verify raftd")).isEqualTo("raftd:raftd 700\n");
            assertThat(shell(root, "zcat /usr/share/man/man1/raftd-start.1.gz")).contains("Starts a member");
            assertThat(shell(root, "bash -c '. /usr/share/bash-completion/completions/raftctl; complete -p raftctl'")).contains("-F");
            assertThat(root.path("/usr/share/zsh/vendor-completions/_raftctl")).isRegularFile();
            assertThat(shell(root, "systemd-analyze verify --man=no " + UNIT + " 2>&1")).doesNotContain("raftd");
            assertThat(setting(root, "Type")).isEqualTo("notify");
            assertThat(Stream.of(setting(root, "RestartPreventExitStatus").split(" ")).map(Integer::valueOf)).containsExactly(
                    ExitStatus.USAGE, ExitStatus.CANNOT_CREATE, ExitStatus.OTHER_IDENTITY, ExitStatus.NO_PERMISSION, ExitStatus.CORRUPT,
                    ExitStatus.REMOVED);
            whileServing(root, "raftctl --timeout=60s put greeting hello");
            checkTheDocumentedCluster(root);

            Files.writeString(root.path(SETTINGS), "request-timeout: 30s\n", StandardOpenOption.APPEND);
            shell(root, """
                    dpkg-deb --raw-extract /tmp/raftd.deb /tmp/next
                    sed -i 's/^Version: .*/&+next/' /tmp/next/DEBIAN/control
                    dpkg-deb -Znone --build /tmp/next /tmp/next.deb
                    dpkg --no-triggers --install /tmp/next.deb
                    """);
            assertThat(shell(root, "dpkg-query --show raftd")).endsWith("+next\n");
            assertThat(systemctlCalls(root)).contains("try-restart raftd.service").doesNotContain("stop");
            assertThat(root.path(SETTINGS)).content().contains("request-timeout: 30s");

            shell(root, "dpkg --no-triggers --remove raftd");
            assertThat(systemctlCalls(root)).contains("stop raftd.service");
            assertThat(root.path("/usr/lib/raftd")).doesNotExist();
            assertThat(root.path(SETTINGS)).exists();
            assertThat(shell(root, "dpkg --no-triggers --purge raftd")).contains("stays in /var/lib/raftd");
            assertThat(root.path(SETTINGS)).doesNotExist();

            shell(root, "dpkg --no-triggers --install /tmp/next.deb");
            assertThat(whileServing(root, "raftctl --timeout=60s get greeting")).isEqualTo("hello\n");
        }
    }

    @Test
    void lintianReportsNoError() throws Exception {
        BuiltPackages.assumeInstalled("lintian");
        Path report = dir.resolve("lintian.txt");

        // On a busy machine, lintian can take longer than Dist.run waits.
        Process lintian = new ProcessBuilder("lintian", "--no-cfg", "--fail-on", "error", BuiltPackages.file("*.deb").toString())
                .redirectErrorStream(true).redirectOutput(report.toFile()).start();
        try {
            int status = lintian.waitFor();
            assertThat(status).as(Files.readString(report)).isZero();
        } finally {
            lintian.destroyForcibly();
        }
    }

    private static void checkTheDocumentedCluster(PrivateRoot root) throws IOException, InterruptedException {
        String page = Files.readString(BuiltPackages.TOP.resolve("docs/installing.md"));
        Files.writeString(root.path("/tmp/cluster.yaml"), page.split("```(yaml)?\n")[1]);

        assertThat(shell(root, """
                raftd certs --dir /etc/raftd/pki --member m1=10.0.0.1
                chown -R raftd: /etc/raftd/pki
                chmod a+r /tmp/cluster.yaml
                setpriv --reuid=raftd --regid=raftd --clear-groups raftd config check --config-file /tmp/cluster.yaml
                """)).contains("https://10.0.0.3:2380");
    }

    /// Starts the unit's command as the unit's user, runs a script once the member has reported that it is ready, and stops the member.
    private static String whileServing(PrivateRoot root, String script) throws Exception {
        List<String> receiver = List.of("/usr/bin/python3", "-c", ProcessIT.RECEIVER, "@notify");
        List<String> variables = List.of(PATH, setting(root, "Environment"), "NOTIFY_SOCKET=@notify");
        String user = setting(root, "User") + ":" + setting(root, "Group");
        try (BackgroundProcess systemd = new BackgroundProcess(root.command("0:0", List.of(PATH), receiver)).awaitOut("bound");
                BackgroundProcess member = new BackgroundProcess(
                        root.command(user, variables, List.of(setting(root, "ExecStart").split(" "))))) {
            member.awaitErr("ready to serve client requests");
            systemd.awaitOut("READY=1");
            String printed = shell(root, script);
            member.signal("TERM");
            assertThat(member.status()).as(member.err()).isZero();
            return printed;
        }
    }

    private static String setting(PrivateRoot root, String name) throws IOException {
        return Files.readAllLines(root.path(UNIT)).stream().filter(line -> line.startsWith(name + "=")).findFirst().orElseThrow()
                .substring(name.length() + 1);
    }

    /// The calls since the last time.
    private static String systemctlCalls(PrivateRoot root) throws IOException, InterruptedException {
        return shell(root, "cat /tmp/systemctl.log; rm /tmp/systemctl.log");
    }

    private static String shell(PrivateRoot root, String script) throws IOException, InterruptedException {
        return output(root.command("0:0", List.of(PATH), List.of("sh", "-ec", script)));
    }
}
