package dev.raftd.ctl.output;

import dev.raftd.api.Problem;

/// Prints a problem as one line with its code and the next step, or as a JSON object.
public final class ProblemOutput {
    private ProblemOutput() {}

    public static void print(Problem problem, boolean isJson, LineOutput err) {
        if (isJson) {
            err.json(problem);
        } else {
            err.message(Printable.line("raftctl: " + problem.code() + ": " + problem.detail() + "; " + problem.next()));
        }
    }
}
