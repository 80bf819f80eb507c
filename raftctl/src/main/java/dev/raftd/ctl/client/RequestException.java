package dev.raftd.ctl.client;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.api.Problem;
import org.jspecify.annotations.Nullable;

/// A failed request, with what is known about its outcome.
public final class RequestException extends Exception {
    private static final long serialVersionUID = 1L;
    public static final String TLS_FAILED = "tls_failed";

    /// Kind of failure; determines the exit status.
    public enum RequestFailure {
        /// The cluster refused the request; nothing was applied.
        REFUSED,
        /// No endpoint answered; nothing was applied.
        UNREACHABLE,
        /// The write may have been applied, or it was applied but its result was lost.
        OUTCOME_UNKNOWN,
        /// The user cancelled the request.
        INTERRUPTED
    }

    private final RequestFailure kind;
    private final transient Problem problem;
    private final String reason;
    private final boolean isTooLarge;

    private RequestException(RequestFailure kind, Problem problem) {
        this(kind, problem, problem.detail(), problem.code().equals(ErrorCode.RESULT_TOO_LARGE.toString()));
    }

    private RequestException(RequestFailure kind, Problem problem, String reason, boolean isTooLarge) {
        super(problem.code() + ": " + problem.detail());
        this.kind = kind;
        this.problem = problem;
        this.reason = reason;
        this.isTooLarge = isTooLarge;
    }

    RequestException unanswered(String lastReason, boolean wasTooLarge) {
        return new RequestException(kind, problem, lastReason, wasTooLarge);
    }

    /// Why the last endpoint did not answer, without its URL; or else the problem's detail.
    public String reason() {
        return reason;
    }

    /// Whether the member or this client has refused a response because of its size.
    public boolean isTooLarge() {
        return isTooLarge;
    }

    public static RequestException refused(Problem problem) {
        return new RequestException(problem.mayBeApplied() ? RequestFailure.OUTCOME_UNKNOWN : RequestFailure.REFUSED, problem);
    }

    public static RequestException unreachable(String detail) {
        return of(RequestFailure.UNREACHABLE, "unreachable", detail, null,
                "check that the member is running, or use -e to choose other endpoints; "
                        + "if it is running but slow, 'raftctl why' may show the reason");
    }

    static RequestException tlsFailed(String detail, String next) {
        return of(RequestFailure.UNREACHABLE, TLS_FAILED, detail, null, next);
    }

    static RequestException outcomeUnknown(String detail, String next) {
        return of(RequestFailure.OUTCOME_UNKNOWN, "outcome_unknown", detail, Outcome.UNKNOWN, next);
    }

    public static RequestException interrupted(boolean write) {
        return of(RequestFailure.INTERRUPTED, "interrupted", "the request was cancelled", write ? Outcome.UNKNOWN : null,
                write ? "read before you write again" : "run the command again");
    }

    private static RequestException of(RequestFailure kind, String code, String detail, @Nullable Outcome outcome, String next) {
        return new RequestException(kind, Problem.of(0, code, detail, outcome, next));
    }

    /// The same failure with another description and next step.
    public RequestException reworded(String detail, String next) {
        return new RequestException(kind,
                new Problem(problem.kind(), problem.status(), problem.code(), detail, problem.outcome(), next, problem.requestId(),
                        problem.denial()));
    }

    /// If a permission on keys is missing, the same failure with the permission that the whole command needs.
    public RequestException needing(Problem.DeniedKeys keys) {
        Problem.Denial denial = problem.denial();
        return denial == null || denial.keys() == null
                ? this
                : withDenial(new Problem.Denial(denial.user(), denial.unknownUser(), denial.needsRoot(), keys));
    }

    public RequestException withDenial(Problem.Denial denial) {
        return new RequestException(kind, problem.withDenial(denial));
    }

    public boolean is(ErrorCode code) {
        return problem.code().equals(code.toString());
    }

    public RequestFailure kind() {
        return kind;
    }

    public Problem problem() {
        return problem;
    }
}
