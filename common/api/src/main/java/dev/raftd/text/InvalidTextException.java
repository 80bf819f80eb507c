package dev.raftd.text;

import java.io.IOException;

/// The input is not text in its encoding, or has an endless line. The message names the input, the line, the fault and the next step.
public final class InvalidTextException extends IOException {
    private static final long serialVersionUID = 1;

    InvalidTextException(String source, long line, String problem) {
        super(source + ", line " + line + ": " + problem);
    }
}
