package dev.raftd.raft;

/// Receives the core's log lines, which have etcd's wording. A line is formatted only if [#enabled].
public interface Logger {
    /// The levels, in ascending order of severity.
    enum Level {
        DEBUG,
        INFO,
        WARN,
        ERROR,
        FATAL
    }

    boolean enabled(Level level);

    void log(Level level, String message);

    /// Discards everything.
    Logger SILENT = new Logger() {
        @Override
        public boolean enabled(Level level) {
            return false;
        }

        @Override
        public void log(Level level, String message) {}
    };
}
