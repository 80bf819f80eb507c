package dev.raftd.server.startup;

import dev.raftd.server.process.UsageException;
import dev.raftd.server.settings.MemberConfig;
import dev.raftd.server.storage.RealDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The checks of a start that change no file and need no port.
public final class ConfigCheck {
    private ConfigCheck() {}

    /// Throws for the first error, and returns the warnings.
    public static List<String> run(MemberConfig config) throws UsageException {
        new ListenAddresses(config, config.security().openTls()).requireCertificates();
        Path data = config.storage().dataDir();
        if (RealDisk.exists(data) && !RealDisk.isDirectory(data)) {
            throw new UsageException("--data-dir: " + data + " is not a directory; use the path of a directory");
        }
        List<String> warnings = new ArrayList<>();
        if (!RealDisk.exists(data.resolve("identity"))) {
            config.cluster().requireSelfInPeers();
            if (config.cluster().peers().isEmpty() && config.cluster().join().isEmpty()) {
                warnings.add("found no member's data in " + data + "; a first start needs --peers or --join");
            }
        }
        warnings.addAll(config.machineWarnings());
        return warnings;
    }
}
