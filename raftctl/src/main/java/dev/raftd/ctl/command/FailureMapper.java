package dev.raftd.ctl.command;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Problem;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.dev.DevFaults;
import dev.raftd.ctl.output.Excerpt;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.ProblemOutput;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.MemoryExhaustion;
import dev.raftd.ctl.session.Session;
import dev.raftd.ctl.session.UnfinishedException;
import dev.raftd.ctl.shell.SecretWords;
import dev.raftd.ctl.shell.ShellState;
import dev.raftd.text.InvalidTextException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;
import picocli.CommandLine;

/// Reports every failure as one line on standard error, or as a JSON object, and maps it to an exit status.
final class FailureMapper {
    private static final Pattern PICOCLI_INVALID_VALUE = Pattern
            .compile("^Invalid value for (?:option '([^']+)'|positional parameter at index \\S+ \\((\\S+)\\)): ");

    private static final Pattern PICOCLI_NONE_OF = Pattern
            .compile("^Error: Missing required argument \\(specify one of these\\): \\((.*)\\)$");
    private static final Pattern PICOCLI_SEVERAL_OF = Pattern.compile("^Error: (.*) are mutually exclusive \\(specify only one\\)$");

    private static final int MISSPELLING_CHARACTERS_MAX = 100;

    private static final Set<String> NOT_FOUND = Set.of(ErrorCode.KEY_NOT_FOUND.toString(), ErrorCode.LEASE_NOT_FOUND.toString(),
            ErrorCode.MEMBER_NOT_FOUND.toString(), ErrorCode.USER_NOT_FOUND.toString(), ErrorCode.ROLE_NOT_FOUND.toString(),
            ErrorCode.LIMIT_NOT_FOUND.toString());

    private final Session session;
    private final Invocation invocation;
    private final List<String> words;
    /// Follows the next step of each failure.
    private final String suffix;

    FailureMapper(Session session, Invocation invocation, List<String> words) {
        this(session, invocation, words, "");
    }

    private FailureMapper(Session session, Invocation invocation, List<String> words, String suffix) {
        this.suffix = suffix;
        this.words = words;
        this.session = session;
        this.invocation = invocation;
    }

    int usage(ParameterException e) {
        CommandLine command = e.getCommandLine();
        String name = command.getCommandSpec().qualifiedName();
        // the help of the root command is several screens long
        String help = command.getParent() == null && session.err().isScreen() ? name + " help" : name + " --help";
        return report(ExitCode.USAGE, problem("usage", sentence(e) + suggestion(e), "see '" + help + "'"));
    }

    /// Replaces picocli's terms, such as 'positional parameter at index 0', with the names in the command's help.
    private static String sentence(ParameterException e) {
        if (e instanceof UnmatchedArgumentException unmatched && !unmatched.isUnknownOption()) {
            return unmatchedMessage(e.getCommandLine(), unmatched.getUnmatched());
        }
        String message = String.valueOf(e.getMessage()).strip().replace('\n', ' ');
        String named = PICOCLI_INVALID_VALUE.matcher(message).replaceFirst("$1$2: ")
                .replaceFirst(" is not an? (int|long)$", " is not a number");
        String required = PICOCLI_NONE_OF.matcher(named).replaceFirst("one of these is required: $1").replace(" | ", ", ");
        return PICOCLI_SEVERAL_OF.matcher(required).replaceFirst("only one of these is allowed: $1");
    }

    private static String unmatchedMessage(CommandLine command, List<String> words) {
        if (!command.getSubcommands().isEmpty()) {
            String advice = CommandAliases.advice(words.getFirst());
            return "unknown command '" + words.getFirst() + "'" + (advice == null ? "" : " (did you mean '" + advice + "'?)");
        }
        return "too many arguments: '" + String.join("' '", words) + "'; quote an argument that contains spaces";
    }

    /// Keeps only the suggestions that start with the same two characters as the unknown word, because picocli suggests almost anything.
    private static String suggestion(ParameterException e) {
        if (!(e instanceof UnmatchedArgumentException unmatched) || CommandAliases.advice(unmatched.getUnmatched().getFirst()) != null) {
            return "";
        }
        String unknown = unmatched.getUnmatched().getFirst();
        if (unknown.length() > MISSPELLING_CHARACTERS_MAX) {
            return "";
        }
        List<String> suggestions = unmatched.getSuggestions().stream()
                .filter(s -> !unknown.isEmpty() && s.regionMatches(0, unknown, 0, Math.min(2, unknown.length()))).toList();
        return suggestions.isEmpty() ? "" : " (did you mean " + String.join(" or ", suggestions) + "?)";
    }

    int execution(Exception failure) {
        return switch (failure) {
            case CommandException e -> report(e.exitCode(), problem(e.code(), e.sentence(), e.next()));
            // raftctl asks only for paths that every supported member serves
            case RequestException e when e.is(ErrorCode.NOT_FOUND) -> report(exitCode(e),
                    e.reworded(e.problem().detail(), "check that -e names the client URL of a member that runs 0.6.0 or later").problem());
            case RequestException e -> report(exitCode(e), e.problem());
            case UnfinishedException e -> new FailureMapper(session, invocation, words, "; " + e.advice()).execution(e.failure());
            case ParameterException e -> usage(e);
            case UncheckedIOException e when e.getCause() instanceof InvalidTextException text -> execution(CommandException.of(text));
            case UncheckedIOException e when e.getCause() != null && "standard input".equals(e.getMessage()) ->
                execution(CommandException.io("cannot read standard input", e.getCause()));
            default -> reportBug(failure);
        };
    }

    private static int exitCode(RequestException e) {
        return switch (e.kind()) {
            case REFUSED -> refusalExitCode(e.problem().code());
            case UNREACHABLE -> ExitCode.UNREACHABLE;
            case OUTCOME_UNKNOWN -> ExitCode.OUTCOME_UNKNOWN;
            case INTERRUPTED -> ExitCode.INTERRUPTED;
        };
    }

    private static int refusalExitCode(String code) {
        return code.equals(ErrorCode.COMPARE_FAILED.toString())
                ? ExitCode.COMPARE_FAILED
                : NOT_FOUND.contains(code) ? ExitCode.NOT_FOUND : ExitCode.REFUSED;
    }

    private int reportBug(Exception failure) {
        OutOfMemoryError exhausted = MemoryExhaustion.causeOf(failure);
        if (exhausted != null) {
            throw exhausted;
        }
        report(ExitCode.BUG, problem("bug", failure.toString(), "report it with the stack trace below"));
        StringWriter trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace));
        session.err().line(Printable.lines(trace.toString().replace("\t", "    ")).stripTrailing());
        return ExitCode.BUG;
    }

    private static Problem problem(String code, String sentence, String next) {
        return Problem.of(0, code, sentence, null, next);
    }

    private int report(int exitCode, Problem original) {
        String detail = SecretWords.hide(words, original.detail());
        String next = exitCode == ExitCode.UNREACHABLE ? shellAdvice(original) : GrantAdvice.next(original);
        Problem problem = new Problem(original.kind(), original.status(), original.code(),
                exitCode == ExitCode.USAGE ? Excerpt.ofUsage(detail) : Excerpt.of(detail), original.outcome(), Excerpt.of(next) + suffix,
                original.requestId(), null);
        ProblemOutput.print(problem, invocation.isJson(), invocation.namedErr());
        return exitCode;
    }

    /// An earlier command of the shell may be the reason why no member answers.
    private String shellAdvice(Problem problem) {
        if (!problem.code().equals("unreachable")) {
            return problem.next();
        }
        DevFaults faults = invocation.faults();
        String next = faults == null || faults.active().isEmpty()
                ? problem.next()
                : "run 'heal' to end the faults: " + String.join(", ", faults.active());
        ShellState.Connection chosen = session.connection();
        return chosen == null
                ? next
                : next + "; the shell is connected to member " + chosen.label() + ", and 'connect' without an id undoes that";
    }
}
