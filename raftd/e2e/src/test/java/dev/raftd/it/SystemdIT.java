package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.base.exit.ExitStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Follows `docs/operate/install.md` from the top, on three machines with a real systemd.
@Tag("full")
@Tag("alone")
@Tag("soak-systemd")
@Timeout(1800)
final class SystemdIT {
    private static final String SETTINGS = "/etc/raftd/raftd.yaml";
    private static final String APT = "apt-get -o Dpkg::Use-Pty=0 ";

    /// The page's command blocks that have not run yet.
    private final List<String> blocks = new ArrayList<>();

    @TempDir
    Path dir;

    @Test
    void thePageGivesOneClusterThatSurvivesUpgradesAndAPurge() throws Exception {
        Path deb = BuiltPackages.file("*.deb");
        blocks.addAll(Manual.blocks("Debian package", "operate/install.md"));
        try (PrivateMachine first = boot("m1"); PrivateMachine second = boot("m2"); PrivateMachine third = boot("m3")) {
            List<PrivateMachine> machines = List.of(first, second, third);
            connect(machines);
            String install = blocks.removeFirst();
            for (PrivateMachine machine : machines) {
                machine.copy(deb);
                machine.shell("echo 'APT::Get::Assume-Yes true;' >/etc/apt/apt.conf.d/yes; rm -f /usr/sbin/policy-rc.d");
                assertThat(machine.shell(install)).contains("systemctl enable --now raftd");
            }
            checkTheInstallation(first);
            first.shell(blocks.removeFirst());
            assertThat(property(first, "StatusText")).isEqualTo("serving as the leader");
            failWithBadSettings(first);

            String client = formTheCluster(machines);
            assertThat(first.shell(blocks.removeFirst())).contains("Status: \"serving as").doesNotContain("<6>");
            writeOutsideTheSandbox(first, blocks.removeFirst());
            assertThat(blocks).isEmpty();

            upgrade(first, List.of(second, third));
            assertThat(first.shell("raftd-kubeadm --help")).contains("prepare");
            first.shell(client + "raftctl --timeout=60s members remove 3 --force --yes");
            awaitFinalFailure(third, ExitStatus.REMOVED, "member_removed");
            purgeAndInstall(first, install);
            assertThat(first.shell(client + "raftctl --timeout=60s --endpoints=https://10.0.0.1:2379 get shared")).endsWith("\nyes\n");
        }
    }

    private PrivateMachine boot(String name) throws IOException, InterruptedException {
        return new PrivateMachine(dir.resolve(name), "systemd", List.of());
    }

    private static void connect(List<PrivateMachine> machines) throws IOException, InterruptedException {
        PrivateMachine hub = machines.getFirst();
        hub.shell("ip link add lan up address 02:00:00:00:00:01 type bridge; ip address add 10.0.0.1/24 dev lan");
        for (int n = 2; n <= machines.size(); n++) {
            hub.link(machines.get(n - 1));
            hub.shell("ip link set m" + n + " up master lan");
            machines.get(n - 1).shell("ip link set m1 up; ip address add 10.0.0." + n + "/24 dev m1");
        }
    }

    private static void checkTheInstallation(PrivateMachine machine) throws IOException, InterruptedException {
        assertThat(property(machine, "ActiveState")).isEqualTo("inactive");
        assertThat(property(machine, "UnitFileState")).isEqualTo("disabled");
        assertThat(property(machine, "After")).contains("network-online.target", "remote-fs.target", "time-sync.target");
        assertThat(Stream.of(property(machine, "RestartPreventExitStatus").split(" ")).map(Integer::valueOf)).containsExactly(
                ExitStatus.USAGE, ExitStatus.CANNOT_CREATE, ExitStatus.OTHER_IDENTITY, ExitStatus.NO_PERMISSION, ExitStatus.CORRUPT,
                ExitStatus.REMOVED);
        assertThat(machine.shell("stat -c '%U:%G %a' /var/lib/raftd; dpkg --verify raftd")).isEqualTo("raftd:raftd 700\n");
        assertThat(machine.shell("zcat /usr/share/man/man1/raftd-start.1.gz")).contains("Starts a member");
        assertThat(machine.shell("bash -c '. /usr/share/bash-completion/completions/raftctl; complete -p raftctl'")).contains("-F");
        machine.shell("test -f /usr/share/zsh/vendor-completions/_raftctl");
        assertThat(machine.shell("systemd-analyze verify --man=no raftd.service 2>&1")).doesNotContain("raftd");
    }

    private static void failWithBadSettings(PrivateMachine machine) throws IOException, InterruptedException {
        machine.shell("echo RAFTD_HEARTBEAT=fast >/etc/default/raftd; systemctl restart --no-block raftd");
        awaitFinalFailure(machine, ExitStatus.USAGE, "usage");
        assertThat(machine.shell("journalctl -t raftd -p warning -o cat")).doesNotContain(" INFO ", "raftd 1 ready");
        machine.shell("rm /etc/default/raftd; systemctl start raftd");
    }

    /// Returns the commands that connect a client.
    private String formTheCluster(List<PrivateMachine> machines) throws IOException, InterruptedException {
        PrivateMachine first = machines.getFirst();
        String setAside = blocks.removeFirst();
        first.shell(blocks.removeFirst());
        String configure = blocks.removeFirst();

        // a reader who skips a step
        first.shell("N=1\n" + configure);
        awaitFinalFailure(first, ExitStatus.OTHER_IDENTITY, "other_members");

        first.shell(setAside + "N=1\n" + configure);
        first.await("systemctl show raftd | grep 'StatusText=waiting for a leader, which needs a quorum of 2 of 3'");
        for (int n = 2; n <= machines.size(); n++) {
            Path pki = Files.createDirectory(machines.get(n - 1).home().resolve("pki"));
            for (String file : List.of("ca.crt", "m" + n + ".crt", "m" + n + ".key")) {
                Files.copy(first.home().resolve("pki").resolve(file), pki.resolve(file));
            }
            machines.get(n - 1).shell("N=" + n + "\n" + configure);
        }
        for (PrivateMachine machine : machines) {
            machine.await("systemctl is-active raftd");
        }
        String client = blocks.removeFirst();
        assertThat(first.shell(client + """
                raftctl --timeout=60s put shared yes
                for n in 1 2 3; do raftctl --timeout=60s --endpoints=https://10.0.0.$n:2379 get shared; done
                """)).endsWith("\nyes\nyes\nyes\n");
        return client;
    }

    private static void writeOutsideTheSandbox(PrivateMachine machine, String override) throws IOException, InterruptedException {
        machine.shell("""
                install -d -o raftd /srv/raftd-backup
                printf 'RAFTD_LOG_OUTPUTS=stderr,/srv/raftd-backup/log\\nRAFTD_ENABLE_LOG_ROTATION=true\\n' >/etc/default/raftd
                systemctl restart --no-block raftd
                """);
        awaitFinalFailure(machine, ExitStatus.USAGE, "usage");
        Files.writeString(machine.home().resolve("override.conf"), override);
        assertThat(machine.shell("""
                install -D -m 644 -t /etc/systemd/system/raftd.service.d override.conf
                systemctl daemon-reload
                systemctl start raftd
                cat /srv/raftd-backup/log
                """)).contains("ready to serve").doesNotContain("<6>");
    }

    private static void upgrade(PrivateMachine machine, List<PrivateMachine> others) throws IOException, InterruptedException {
        machine.shell("dpkg-deb --raw-extract raftd_*.deb next");
        assertThat(installNextVersion(machine)).contains("Restarting raftd");
        machine.await("systemctl is-active raftd");

        for (PrivateMachine other : others) {
            other.shell("systemctl stop raftd");
            assertThat(property(other, "Result")).isEqualTo("success");
        }
        machine.await("systemctl show raftd | grep 'StatusText=waiting for a leader'");
        for (String state : List.of("active", "activating")) {
            assertThat(property(machine, "ActiveState")).isEqualTo(state);
            assertThat(installNextVersion(machine)).contains("raftd is not ready: waiting for a leader");
        }
        for (PrivateMachine other : others) {
            other.shell("systemctl start raftd");
        }
        machine.await("systemctl is-active raftd");
    }

    private static String installNextVersion(PrivateMachine machine) throws IOException, InterruptedException {
        String process = property(machine, "MainPID");
        machine.shell("sed -i 's/^Version: .*/&+next/' next/DEBIAN/control; dpkg-deb -Znone --build next next.deb");
        String output = machine.shell(APT + "install ./next.deb 2>&1");
        assertThat(property(machine, "MainPID")).isNotIn(process, "0");
        assertThat(machine.shell("cat " + SETTINGS)).contains("https://10.0.0.3:2380");
        return output;
    }

    private static void purgeAndInstall(PrivateMachine machine, String install) throws IOException, InterruptedException {
        machine.shell(APT + "remove raftd; test ! -e /usr/lib/raftd; cp " + SETTINGS + " saved.yaml");
        assertThat(property(machine, "ActiveState")).isEqualTo("inactive");
        assertThat(machine.shell(APT + "purge raftd; test ! -e " + SETTINGS)).contains("stays in /var/lib/raftd");
        machine.shell(install);
        assertThat(property(machine, "UnitFileState")).isEqualTo("disabled");
        machine.shell("cp saved.yaml " + SETTINGS + "; systemctl start raftd");
    }

    /// A service that systemd will restart is not "failed".
    private static void awaitFinalFailure(PrivateMachine machine, int status, String code) throws IOException, InterruptedException {
        machine.await("systemctl is-failed raftd");
        assertThat(property(machine, "ExecMainStatus")).isEqualTo(Integer.toString(status));
        assertThat(property(machine, "StatusText")).startsWith(code + ": ");
        machine.await("journalctl -u raftd -p err -o cat | grep '^raftd: " + code + ": '");
    }

    private static String property(PrivateMachine machine, String name) throws IOException, InterruptedException {
        return machine.shell("systemctl show raftd --value --property=" + name).strip();
    }
}
