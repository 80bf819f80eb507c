package dev.raftd.it.campaign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.it.campaign.OperatorFaults.OperatorFault;
import dev.raftd.why.CauseCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.DynamicTest;

/// Tests each fault in the next [DiagnosisSite] that is idle.
final class DiagnosisSites {
    /// Members restart so often that the optimizing compiler would use a fifth of the CPU time.
    private static final String NO_OPTIMIZING_COMPILER = "-XX:TieredStopAtLevel=1";
    private static final Path LOGS = Path.of(System.getProperty("top.dir"), "raftd/e2e/target/campaign/diagnosis");

    interface FaultTest {
        void run(DiagnosisSite site, OperatorFault fault) throws IOException, InterruptedException;
    }

    private final Path library;
    private final Predicate<CauseCode> isIgnored;
    private final List<DiagnosisSite> sites = new ArrayList<>();
    private final BlockingQueue<DiagnosisSite> idle = new LinkedBlockingQueue<>();
    private final ExecutorService threads;

    /// Skips the calling test if this machine cannot inject the faults.
    ///
    /// @param count     how many faults are tested at the same time
    /// @param isIgnored whether a reported cause does not count, unless the fault expects it
    DiagnosisSites(Workspace workspace, int count, Predicate<CauseCode> isIgnored) throws IOException {
        String missing = Namespaces.missing(workspace);
        assumeTrue(missing == null, "network namespaces: " + missing);
        String noCompiler = Machine.missing(false, "gcc");
        assumeTrue(noCompiler == null, "the library that injects faults: " + noCompiler);
        library = Preload.compile(workspace);
        this.isIgnored = isIgnored;
        threads = Executors.newFixedThreadPool(count);
        for (int i = 1; i <= count; i++) {
            idle.add(newSite("site-" + i, NO_OPTIMIZING_COMPILER));
        }
    }

    /// Returns a site for the caller alone.
    DiagnosisSite newSite(String name, String javaOptions) throws IOException {
        DiagnosisSite site = new DiagnosisSite(library, LOGS.resolve(name), isIgnored, javaOptions);
        sites.add(site);
        return site;
    }

    /// Starts to test the faults, and returns a test for each that waits for its result.
    List<DynamicTest> start(List<OperatorFault> faults, FaultTest test) {
        List<DynamicTest> tests = new ArrayList<>();
        for (OperatorFault fault : faults) {
            Future<Void> result = threads.submit(() -> run(fault, test));
            tests.add(DynamicTest.dynamicTest(fault.name(), () -> {
                try {
                    result.get();
                } catch (ExecutionException e) {
                    throw e.getCause();
                }
            }));
        }
        return tests;
    }

    private Void run(OperatorFault fault, FaultTest test) throws IOException, InterruptedException {
        DiagnosisSite site = idle.take();
        try {
            test.run(site, fault);
        } finally {
            idle.add(site);
        }
        return null;
    }

    /// Only valid when no test is running.
    List<DiagnosisSite.FirstDiagnosis> firstDiagnoses() {
        return sites.stream().flatMap(site -> site.firstDiagnoses().stream()).toList();
    }

    void stop() throws IOException, InterruptedException {
        threads.shutdownNow();
        boolean isTerminated = threads.awaitTermination(1, TimeUnit.MINUTES);
        for (DiagnosisSite site : sites) {
            site.close();
        }
        sites.forEach(DiagnosisSite::clean);
        assertThat(isTerminated).as("all tests of faults ended").isTrue();
    }
}
