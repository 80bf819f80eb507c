package dev.raftd.text;

import java.time.DateTimeException;

/// A text can mean more than one moment. The message has the reason and the next step.
final class AmbiguousTimeException extends DateTimeException {
    private static final long serialVersionUID = 1L;

    AmbiguousTimeException(String message) {
        super(message);
    }
}
