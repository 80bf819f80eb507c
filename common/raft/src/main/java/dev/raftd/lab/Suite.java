package dev.raftd.lab;

/// Runs the directives of one file and keeps the state between them.
@FunctionalInterface
public interface Suite {
    /// Runs a directive.
    ///
    /// @return its output; a missing final line feed is added
    String run(Directive directive) throws TestFailureException;
}
