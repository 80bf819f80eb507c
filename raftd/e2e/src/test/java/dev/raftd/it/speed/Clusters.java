package dev.raftd.it.speed;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// One cluster of each chosen program. They run at the same time, so that the rounds can alternate between them.
final class Clusters implements AutoCloseable {
    final List<Servers> all = new ArrayList<>();

    private Clusters() {}

    static Clusters start(int memberCount, Path dir) throws IOException, InterruptedException {
        Clusters clusters = new Clusters();
        try {
            for (Program program : Program.chosen()) {
                clusters.all.add(Servers.start(program, memberCount, Servers.Limits.DEFAULT, dir));
            }
            return clusters;
        } catch (IOException | InterruptedException | AssertionError e) {
            clusters.close();
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        for (Servers servers : all) {
            servers.close();
        }
    }
}
