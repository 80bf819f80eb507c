package dev.raftd.it.follow;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// Gives each test its own [CopySite], and skips the test if etcd is not installed.
abstract class CopySiteFixture {
    CopySite site;

    @BeforeEach
    final void openSite(@TempDir Path dir) {
        site = new CopySite(dir);
        CopySite.assumeEtcd();
    }

    @AfterEach
    final void closeSite() {
        site.close();
    }
}
