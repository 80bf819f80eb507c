package dev.raftd.lab;

import dev.raftd.lab.LabGroup.NodeDownException;

/// An invalid directive, for example with a malformed number or an unknown flag. It aborts the file instead of becoming the directive's
/// output.
public sealed class TestFailureException extends Exception permits NodeDownException {
    private static final long serialVersionUID = 1L;

    public TestFailureException(String message) {
        super(message);
    }
}
