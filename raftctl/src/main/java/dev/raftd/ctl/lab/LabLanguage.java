package dev.raftd.ctl.lab;

import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.shell.LineInterpreter;
import dev.raftd.lab.Lab.Branch;
import dev.raftd.lab.Lab.LineResult;
import dev.raftd.lab.Lab;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Interprets `raftctl lab` input: directives in etcd's interaction language, and the lab's own commands.
public final class LabLanguage implements LineInterpreter {
    private static final int USAGE = 2;
    private static final int IO_ERROR = 74;
    /// Matches configuration changes on the same line as the directive. The interaction language expects them on the next line.
    private static final Pattern INLINE_CHANGES = Pattern.compile("(propose-conf-change\\s.*?)((?:\\s+[vlru]\\d+)+)\\s*");

    private final Lab lab;
    private final LineOutput out;
    private final LineOutput err;
    private final DiagramStyle style;
    private final CommandReference reference;
    private final Completions completions;
    /// The directive that is waiting for its input line; empty if there is none.
    private String pending = "";

    public LabLanguage(Lab lab, LineOutput out, LineOutput err, DiagramStyle style) {
        this(lab, out, err, style, CommandReference.ofLab());
    }

    LabLanguage(Lab lab, LineOutput out, LineOutput err, DiagramStyle style, CommandReference reference) {
        this.lab = lab;
        this.out = out;
        this.err = err;
        this.style = style;
        this.reference = reference;
        this.completions = new Completions(reference, lab);
    }

    @Override
    public String prompt() {
        if (!pending.isEmpty()) {
            return "changes such as v4 l5 r1, empty to leave a joint configuration> ";
        }
        String branch = lab.branch().equals(Lab.FIRST_BRANCH) ? "" : " " + lab.branch();
        return "lab" + branch + " " + lab.size() + "> ";
    }

    boolean isAwaitingInput() {
        return !pending.isEmpty();
    }

    @Override
    public boolean ends(String line) {
        return pending.isEmpty() && LineInterpreter.super.ends(line);
    }

    @Override
    public Stream<String> candidates(List<String> before, String word) {
        return pending.isEmpty() ? completions.of(before, word) : Stream.of();
    }

    @Override
    public void lineCancelled() {
        pending = "";
    }

    @Override
    public int end() {
        return pending.isEmpty() ? 0 : refuse("'" + pending + "' needs configuration changes", "add them after the id or on the next line");
    }

    @Override
    public int run(String line) {
        String text = line.strip();
        if (!pending.isEmpty()) {
            String directive = pending;
            pending = "";
            return directive(directive, text);
        }
        if (text.isEmpty()) {
            return 0;
        }
        if (text.startsWith("#")) {
            lab.comment(text);
            return 0;
        }
        return command(text, List.of(text.split("\\s+")));
    }

    private int command(String line, List<String> words) {
        return switch (words.getFirst()) {
            case "help" -> help(words);
            case "draw" -> print(draw());
            case "diagram" -> diagram(words);
            case "undo" -> undo(words);
            case "branch" -> branch(words);
            case "switch" -> switchTo(words);
            case "branches" -> branches();
            case "save" -> save(words);
            default -> directive(line);
        };
    }

    private int directive(String line) {
        Matcher changes = INLINE_CHANGES.matcher(line);
        if (changes.matches()) {
            return directive(changes.group(1), changes.group(2).strip().replaceAll("\\s+", " "));
        }
        if (!Lab.takesInput(line)) {
            return directive(line, "");
        }
        pending = line;
        return 0;
    }

    private int directive(String line, String input) {
        String name = line.split("\\s+")[0];
        CommandReference.CommandPage page = reference.page(name);
        String extra = page == null ? "" : page.firstExtraArgument(line);
        if (!extra.isEmpty()) {
            return refuse("unexpected argument '" + extra + "'; expected: " + page.usage(), "see 'help " + name + "'");
        }
        LineResult result = lab.run(line, input);
        if (!result.executed()) {
            return refuse(result.text(), reference.page(name) == null ? "see 'help'" : "see 'help " + name + "'");
        }
        return print(result.text());
    }

    private int print(String text) {
        out.line(text.endsWith("\n") ? text.substring(0, text.length() - 1) : text);
        return 0;
    }

    private int refuse(String message, String nextStep) {
        return fail(USAGE, "usage", message, nextStep);
    }

    private int fail(int status, String code, String message, String nextStep) {
        err.message(Printable.line("raftctl: " + code + ": " + message + "; " + nextStep));
        return status;
    }

    private int usage(String command) {
        CommandReference.CommandPage page = reference.page(command);
        return refuse("expected: " + (page == null ? command : page.usage()), "see 'help " + command + "'");
    }

    // the lab's own commands

    private int help(List<String> words) {
        if (words.size() == 1) {
            return print(reference.list());
        }
        CommandReference.CommandPage page = reference.page(words.get(1));
        return page == null ? refuse("unknown command " + words.get(1), "see 'help'") : print(CommandReference.explain(page));
    }

    String draw() {
        return new LogDiagram(lab, style).draw();
    }

    private int diagram(List<String> words) {
        SequenceDiagram diagram = new SequenceDiagram(lab.nodes().size(), lab.events(), style);
        if (words.size() == 1) {
            return print(diagram.draw());
        }
        return words.size() == 2 && words.get(1).equals("--mermaid") ? print(diagram.mermaid()) : usage("diagram");
    }

    private int undo(List<String> words) {
        if (words.size() > 2 || words.size() == 2 && !words.get(1).matches("[1-9]\\d{0,8}")) {
            return usage("undo");
        }
        int undone = lab.undo(words.size() == 1 ? 1 : Integer.parseInt(words.get(1)));
        return print(undone == 0 ? "there is nothing to undo" : "undid " + undone + (undone == 1 ? " directive" : " directives"));
    }

    private int branch(List<String> words) {
        if (words.size() != 2) {
            return usage("branch");
        }
        String from = lab.branch();
        String name = words.get(1);
        if (!lab.branch(name)) {
            return refuse("branch " + name + " already exists", "use 'switch " + name + "'");
        }
        return print("created branch " + name + " from " + from + " after " + lab.size() + " directives");
    }

    private int switchTo(List<String> words) {
        if (words.size() != 2) {
            return usage("switch");
        }
        if (!lab.switchTo(words.get(1))) {
            return refuse("branch " + words.get(1) + " does not exist", "see 'branches'");
        }
        return print("switched to branch " + lab.branch() + ", after " + lab.size() + " directives");
    }

    private int branches() {
        for (Branch b : lab.branches()) {
            out.line((b.isCurrent() ? "* " : "  ") + b.name() + "  " + b.steps() + " directives");
        }
        return 0;
    }

    private int save(List<String> words) {
        boolean force = words.size() == 3 && words.get(2).equals("--force");
        if (words.size() != 2 && !force) {
            return usage("save");
        }
        String name = words.get(1);
        if (name.equals("-")) {
            return print(lab.scenario().stripTrailing());
        }
        try {
            Files.writeString(Path.of(name), lab.scenario(), StandardOpenOption.WRITE,
                    force ? StandardOpenOption.CREATE : StandardOpenOption.CREATE_NEW, StandardOpenOption.TRUNCATE_EXISTING);
        } catch (FileAlreadyExistsException e) {
            return fail(USAGE, "file_exists", name + " already exists", "use another name, or 'save " + name + " --force'");
        } catch (IOException | InvalidPathException e) {
            boolean isMissingDirectory = e instanceof NoSuchFileException;
            return fail(IO_ERROR, "io", "cannot write " + name + ": " + (isMissingDirectory ? "no such directory" : e.getMessage()),
                    "use another name");
        }
        return print(name + ": " + lab.size() + " directives; run it with 'raftctl lab run " + name + "'");
    }
}
