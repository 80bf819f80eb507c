package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Text is UTF-8 in every locale. The commands are in scripts, so that the locale of the test cannot change them.
@Tag("full")
@Tag("soak-commands")
@Timeout(300)
final class LocaleIT {
    @TempDir
    private static Path dir;
    private static Member member;
    private static String url;

    @BeforeAll
    static void startAsUnderCron() throws Exception {
        List<Integer> ports = Dist.freePorts(2);
        url = "http://127.0.0.1:" + ports.get(0);
        member = new Member(1, url, dir.resolve("log"), shell("""
                RAFTD_DATA_DIR=däta exec raftd start --id=1 --peers=1=http://127.0.0.1:%d --listen-client=%s --audit-log=prüfung \
                --bcrypt-cost=4 --request-timeout=60s
                """.formatted(ports.get(1), url)), Map.of());
        member.start();
        member.awaitStartOrExit();
        output("""
                export LC_ALL=C.UTF-8
                mkdir locales
                localedef -i de_DE -f ISO-8859-1 locales/de_DE.ISO-8859-1
                raftctl --timeout 60s user add root:pässwort
                raftctl --timeout 60s auth enable
                """);
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    private static List<String> shell(String script) throws Exception {
        return List.of("env", "-i", "-C", dir.toString(), "PATH=" + Dist.HOME.resolve("bin") + ":/usr/bin:/bin", "RAFTCTL_ENDPOINTS=" + url,
                "sh", "-e", Files.writeString(Files.createTempFile(dir, "script", ".sh"), script).toString());
    }

    private static String output(String script) throws Exception {
        Dist.Result result = Dist.run("", shell(script));
        assertThat(result.status()).as("%s%s", result.err(), member.output()).isZero();
        return result.out();
    }

    @Test
    void aMemberUsesAndPrintsThePathsThatItWasGiven() throws Exception {
        assertThat(output("ls -d däta prüfung")).isEqualTo("däta\nprüfung\n");
        assertThat(member.output()).contains("däta");
    }

    @ParameterizedTest
    @ValueSource(strings = {"TZ=UTC", "LC_ALL=POSIX", "LANG=C.UTF-8 LC_TIME=xx_XX.UTF-8", "LOCPATH=$PWD/locales LANG=de_DE.ISO-8859-1"})
    @Tag("gate")
    void variablesArgumentsFilesAndChildrenKeepTheirText(String locale) throws Exception {
        String printed = output("""
                export %s RAFTCTL_USER=root:pässwort
                printf 'grün€' > wört
                raftctl --timeout 60s put schlüssel$$ --file wört >&2
                echo "get schlüssel$$" | raftctl --timeout 60s shell
                raftctl --timeout 60s lock l -- sh -c 'echo "child $0 ${LC_ALL-unset}"' ö
                """.formatted(locale));
        assertThat(printed).contains("grün€", "child ö " + (locale.startsWith("LC_ALL") ? "POSIX" : "unset"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"RAFTCTL_PASSWORD=$bad raftctl --user root status", "RAFTD_DATA_DIR=$bad raftd version",
            "raftctl --user root:$bad status", "raftctl put k $bad", "raftd log verify --data-dir $bad",
            "mkdir $bad; cd $bad; raftd version"})
    void textThatIsNotUtf8IsRefusedAndNotShown(String command) throws Exception {
        Dist.Result result = Dist.run("", shell("bad=$(printf 'secret\\344'); " + command));
        assertThat(result.status()).isEqualTo(command.contains("raftctl") ? 2 : 64);
        assertThat(result.err()).contains("is not valid UTF-8").doesNotContain("secret");
    }

    @ParameterizedTest
    @CsvSource({"raftctl, 2", "raftd, 64"})
    void withoutTheLaunchersLocaleOnlyAsciiIsAccepted(String program, int status) throws Exception {
        Dist.Result result = Dist.run("", shell("LC_ALL=missing.UTF-8 '%1$s/runtime/bin/java' -jar '%1$s/lib/%2$s.jar' help grün"
                .formatted(Dist.HOME, program)));
        assertThat(result.status()).isEqualTo(status);
        assertThat(result.err()).contains("argument 2 is not ASCII", "C.UTF-8");
    }

    @Test
    void theKeyThatAWatchPassesToItsCommandIsNotRefused() throws Exception {
        assertThat(output("RAFTCTL_KEY=caf\ufffd raftctl help put")).contains("Usage");
    }

    @Test
    void aTransactionReachesAKeyWithTheReplacementCharacter() throws Exception {
        assertThat(output("""
                export RAFTCTL_USER=root:pässwort
                printf '\\n%s\\n' 'put "caf\\ufffd" v' | raftctl --timeout 60s txn >&2
                raftctl --timeout 60s get --prefix caf
                """)).contains("caf\ufffd");
    }
}
