package dev.raftd.server.start.process;

import org.slf4j.Logger;

/// The AOT cache that the launcher has passed to Java. Java ignores one that does not fit its options, and says nothing.
public final class StartCache {
    /// The launcher sets it to the cache's file, or to nothing if the distribution has none.
    private static final String PROPERTY = "raftd.cache";

    private StartCache() {}

    public static void logIfUnused(Logger log) {
        String file = System.getProperty(PROPERTY);
        if (file != null && file.isEmpty()) {
            log.info("this distribution has no start-up cache, so the start takes longer; a build on this kind of machine has one");
        } else if (file != null && !System.getProperty("java.vm.info", "").matches(".*(sharing|aot).*")) {
            log.warn("Java cannot use the start-up cache {}, so the start takes two to three times the CPU time; a heap of at most "
                    + "-Xmx31g can use it; to see other reasons, add -Xlog:aot to RAFTD_JAVA_OPTS", file);
        }
    }
}
