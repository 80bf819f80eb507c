package dev.raftd.server.start.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.base.exit.RemovedException;
import dev.raftd.server.network.transport.PeerDialer;
import dev.raftd.server.start.command.DefaultLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

@Timeout(120)
final class ProcessExitTest {
    @Test
    void theReasonIsTheLastLineAlthoughOtherThreadsKeepLogging(@TempDir Path dir) throws Exception {
        Path output = dir.resolve("stderr");
        ProcessBuilder command = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED", "-cp",
                System.getProperty("java.class.path"), Child.class.getName(), dir.toString()).redirectError(output.toFile());
        command.environment().keySet().removeIf(name -> name.startsWith("RAFTD_LOG"));
        // makes the halting thread log, too: that must not deadlock with the others
        command.environment().put("NOTIFY_SOCKET", dir.resolve("absent").toString());
        Process child = command.start();
        try {
            assertThat(child.waitFor()).isEqualTo(ExitStatus.REMOVED);
        } finally {
            child.destroyForcibly();
        }
        List<String> lines = Files.readAllLines(output);
        assertThat(lines).anyMatch(line -> line.endsWith("still running")).anyMatch(line -> line.contains("NOTIFY_SOCKET"));
        assertThat(lines.getLast()).startsWith("raftd: member_removed: member 1 was removed");
    }

    static final class Child {
        private Child() {}

        public static void main(String[] args) throws InterruptedException {
            LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();
            loggers.reset();
            DefaultLog.applyTo(loggers);
            Logger log = LoggerFactory.getLogger(Child.class);
            CountDownLatch logging = new CountDownLatch(1);
            for (int i = 0; i < 4; i++) {
                Thread.ofPlatform().daemon().start(() -> {
                    while (true) {
                        log.warn("still running");
                        logging.countDown();
                    }
                });
            }
            logging.await();
            new ProcessExit(1, Path.of(args[0]), ExitStatus.REMOVED, List.of(), new PeerDialer()).halt(new RemovedException(1));
        }
    }
}
