package dev.raftd.server.lifecycle.bolt;

import java.io.IOException;

/// The file is not a bbolt database, or is damaged. The message does not include the file name.
public final class BoltException extends IOException {
    private static final long serialVersionUID = 1L;

    public BoltException(String message) {
        super(message);
    }
}
