package dev.raftd.it.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Paths;
import dev.raftd.it.Dist;
import dev.raftd.it.grpc.TcpProxy;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An import that is interrupted. The cases share an etcd of 40 MB.
@Tag("full")
@Tag("soak-etcd")
final class CopyImportIT {
    private static final long PASSED_BYTES = 4 << 20;

    @TempDir
    private static Path dir;
    private static CopySite site;
    private static StoreProcess etcd;

    @BeforeAll
    static void startTheSource() throws Exception {
        site = new CopySite(dir);
        CopySite.assumeEtcd();
        etcd = site.etcd();
        for (int i = 0; i < 40; i++) {
            etcd.put("k" + i, "x".repeat(1_000_000));
        }
    }

    @AfterAll
    static void stop() {
        site.close();
    }

    private static void awaitDownload(StoreProcess copy) {
        copy.await("the download", () -> copy.member().output().contains(": downloading"));
    }

    private static void assertImports(StoreProcess copy) throws IOException, InterruptedException {
        etcd.put("a", copy.url());
        copy.start(CopySite.follow(etcd)).assertBecomesVerifiedCopyOf(etcd);
        try (Stream<Path> files = Files.list(copy.dataDir())) {
            assertThat(files.map(file -> file.getFileName().toString())).noneMatch(name -> name.startsWith(".source-"));
        }
        copy.kill();
    }

    @Test
    void aMemberThatIsKilledDuringTheDownloadImportsAgain() throws Exception {
        int port = Dist.freePorts(1).getFirst();
        StoreProcess copy = site.create(CopySite.Launcher.RAFTD_START, 1);
        try (var _ = new TcpProxy(port, etcd.port(), PASSED_BYTES)) {
            copy.launch("--follow=http://127.0.0.1:" + port);
            awaitDownload(copy);
            HttpResponse<String> waiting = copy.member().get(Paths.KV + "/k1");
            assertThat(waiting.statusCode()).isEqualTo(503);
            assertThat(waiting.body()).contains("importing the snapshot of http://127.0.0.1:" + port);
            copy.kill();
        }
        assertImports(copy);
    }

    @Test
    void aMemberThatLosesTheSourceDuringTheDownloadExitsAndImportsAgain() throws Exception {
        int port = Dist.freePorts(1).getFirst();
        StoreProcess copy = site.create(CopySite.Launcher.RAFTD_START, 1);
        try (var _ = new TcpProxy(port, etcd.port(), PASSED_BYTES)) {
            copy.launch("--follow=http://127.0.0.1:" + port);
            awaitDownload(copy);
        }
        copy.member().awaitStartOrExit();
        assertThat(copy.member().exitStatus()).as(copy.member().output()).isEqualTo(69);
        assertThat(copy.member().output()).contains("--follow: http://127.0.0.1:" + port + " does not complete a gRPC call");
        assertImports(copy);
    }

    /// The kill may also come a little later, which must be as harmless.
    @ParameterizedTest
    @ValueSource(strings = {"unfinished", "snap", "identity"})
    void aMemberThatIsKilledWhileItWritesItsDirectoryStartsAgain(String created) throws Exception {
        StoreProcess copy = site.create(CopySite.Launcher.RAFTD_START, 1);
        copy.launch(CopySite.follow(etcd));
        copy.await(created, () -> Files.exists(copy.dataDir().resolve(created)) || copy.isReady());
        copy.kill();
        assertImports(copy);
    }
}
