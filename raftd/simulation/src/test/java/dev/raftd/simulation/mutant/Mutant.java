package dev.raftd.simulation.mutant;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A deliberate bug: a set of changes to the sources.
///
/// @param why   description of the bug
/// @param focus the kinds of faults that reveal it, separated by spaces; empty for any
record Mutant(String name, String why, String focus, List<Edit> edits) {
    /// @param file    path from the project's root
    /// @param snippet the code to replace, which must occur exactly once; white space is ignored
    record Edit(String file, String snippet, String replacement) {
        String apply(String source) {
            String pattern = Arrays.stream(snippet.strip().split("\\s+")).map(Pattern::quote).collect(Collectors.joining("\\s+"));
            Matcher m = Pattern.compile(pattern).matcher(source);
            if (!m.find()) {
                throw new IllegalStateException("snippet not found in " + file + ": " + snippet);
            }
            int start = m.start();
            int end = m.end();
            if (m.find()) {
                throw new IllegalStateException("snippet occurs more than once in " + file + ": " + snippet);
            }
            return source.substring(0, start) + replacement + source.substring(end);
        }
    }

    Mutant {
        edits = List.copyOf(edits);
        if (edits.isEmpty()) {
            throw new IllegalArgumentException(name + " changes nothing");
        }
    }

    /// The modified sources by class name.
    TreeMap<String, String> sources(Path top) throws IOException {
        TreeMap<String, String> sources = new TreeMap<>();
        for (Edit edit : edits) {
            String name = edit.file.substring(edit.file.indexOf("dev/"), edit.file.length() - ".java".length()).replace('/', '.');
            String before = sources.containsKey(name) ? sources.get(name) : Files.readString(top.resolve(edit.file));
            sources.put(name, edit.apply(before));
        }
        return sources;
    }

    /// Like [#sources], but the daemon's assertions never fail, so that the rules of the simulation have to find the bug. Those of the core,
    /// the log and the storage engine stay.
    TreeMap<String, String> sourcesWithoutAssertions(Path top) throws IOException {
        String isMuted = """
                StackWalker.getInstance().walk(frames -> frames.skip(1).findFirst()).orElseThrow().getClassName()
                        .matches("dev.raftd.server.(replica.(?!statecheck)|lifecycle.(archive|follow)|store.(members|kv.FollowTable)).*")""";
        TreeMap<String, String> sources = sources(top);
        sources.put("dev.raftd.Invariant",
                Files.readString(top.resolve("common/raft/src/main/java/dev/raftd/Invariant.java")).replace("!holds",
                        "!holds && !" + isMuted));
        return sources;
    }

    /// Reads the table of mutants:
    ///
    ///     mutant NAME
    ///     description of the bug
    ///     with FAULT FAULT
    ///     in FILE
    ///     - code to replace, on one or more lines
    ///     + replacement, on one or more lines
    ///
    /// A mutant may change several files and several snippets of each. `with` names the kinds of faults that reveal it, and is omitted if
    /// most seeds find it soon. Lines that start with `#` are comments.
    static List<Mutant> parse(List<String> lines) {
        List<Mutant> all = new ArrayList<>();
        Parser parser = new Parser();
        for (String line : lines) {
            if (line.startsWith("mutant ")) {
                parser.finish(all);
                parser.name = line.substring("mutant ".length()).strip();
            } else if (!line.startsWith("#") && !line.isBlank()) {
                parser.line(line);
            }
        }
        parser.finish(all);
        return all;
    }

    private static final class Parser {
        private String name = "";
        private String why = "";
        private String focus = "";
        private String file = "";
        private final StringBuilder snippet = new StringBuilder();
        private final StringBuilder replacement = new StringBuilder();
        private List<Edit> edits = new ArrayList<>();

        void line(String line) {
            switch (line.charAt(0)) {
                case '-' -> {
                    if (!replacement.isEmpty()) {
                        finishEdit();
                    }
                    snippet.append(line.substring(1)).append('\n');
                }
                case '+' -> replacement.append(line.substring(1)).append('\n');
                default -> {
                    finishEdit();
                    if (line.startsWith("in ")) {
                        file = line.substring("in ".length()).strip();
                    } else if (line.startsWith("with ")) {
                        focus = line.substring("with ".length()).strip();
                    } else {
                        why += (why.isEmpty() ? "" : " ") + line.strip();
                    }
                }
            }
        }

        private void finishEdit() {
            if (!snippet.isEmpty()) {
                edits.add(new Edit(file, snippet.toString(), replacement.toString()));
            }
            snippet.setLength(0);
            replacement.setLength(0);
        }

        void finish(List<Mutant> all) {
            finishEdit();
            if (!name.isEmpty()) {
                all.add(new Mutant(name, why, focus, edits));
            }
            why = "";
            focus = "";
            edits = new ArrayList<>();
        }
    }
}
