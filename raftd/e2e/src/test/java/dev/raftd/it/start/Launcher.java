package dev.raftd.it.start;

import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalInt;

/// Runs one `raftd` at a time, in a working directory where the file `log` gets its output. Confined to one thread.
interface Launcher extends AutoCloseable {
    Path home();

    /// @param arguments separated by single spaces
    void launch(String arguments) throws IOException;

    /// The exit status; empty while the member runs.
    OptionalInt status() throws IOException;

    /// Ends the member, if it still runs.
    void end() throws IOException;

    @Override
    void close();
}
