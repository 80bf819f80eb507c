package dev.raftd.api;

import java.util.List;
import java.util.Objects;

/// How to continue after most or all members have lost their data, as one member sees it.
///
/// @param source   `archive`, `survivor`, `directories`, `source` for a copy or, after a move, `members` for the data to continue with; [#UNDECIDED] if the member cannot tell which is newer
/// @param sentence the result of the comparison, with the next step; it names no paths, because a waiting member shows it to anybody
/// @param evidence what each member and the archive hold, one line each
/// @param script   lines for a shell; comments give the steps between the commands, and the commands that are not advised
public record RecoveryAdvice(String source, String sentence, List<String> evidence, List<String> script) {
    public static final String UNDECIDED = "undecided";

    public RecoveryAdvice {
        Objects.requireNonNull(source);
        Objects.requireNonNull(sentence);
        evidence = List.copyOf(evidence);
        script = List.copyOf(script);
    }
}
