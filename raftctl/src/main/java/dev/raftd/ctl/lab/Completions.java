package dev.raftd.ctl.lab;

import dev.raftd.lab.Lab.Branch;
import dev.raftd.lab.Lab;
import dev.raftd.raftpb.MessageType;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Completes the word at the cursor from the [CommandReference] and the lab's state.
final class Completions {
    private final CommandReference reference;
    private final Lab lab;

    Completions(CommandReference reference, Lab lab) {
        this.reference = reference;
        this.lab = lab;
    }

    Stream<String> of(List<String> before, String word) {
        if (before.isEmpty()) {
            return reference.pages().stream().map(CommandReference.CommandPage::name);
        }
        CommandReference.CommandPage page = reference.page(before.getFirst());
        if (page == null) {
            return Stream.of();
        }
        Stream<String> options = page.options().stream().flatMap(option -> option(option, word));
        String placeholder = placeholder(page, before.subList(1, before.size()));
        return Stream.concat(placeholder == null ? Stream.of() : values(placeholder, word), options);
    }

    /// The placeholder of the next argument. A trailing IDS placeholder repeats.
    private static @Nullable String placeholder(CommandReference.CommandPage page, List<String> before) {
        List<String> placeholders = List.of(page.arguments().split(" "));
        int index = (int) before.stream().filter(w -> w.indexOf('=') < 0).count();
        if (index < placeholders.size()) {
            return placeholders.get(index);
        }
        return placeholders.getLast().equals("IDS") ? "IDS" : null;
    }

    private Stream<String> option(String option, String word) {
        int equals = option.indexOf('=');
        if (equals < 0) {
            return Stream.of(option);
        }
        String name = option.substring(0, equals + 1);
        return word.startsWith(name)
                ? values(option.substring(equals + 1), word.substring(name.length())).map(v -> name + v)
                : Stream.of(name);
    }

    private Stream<String> values(String placeholder, String word) {
        return switch (placeholder) {
            case "ID", "IDS" -> ids();
            case "IDLIST" -> inList(word);
            case "PARTS" -> ids().map(id -> word.substring(0, 1 + Math.max(word.lastIndexOf(','), word.lastIndexOf('|'))) + id);
            case "LEVEL" -> Stream.of("debug", "info", "warn", "error", "none");
            case "TYPE" -> Arrays.stream(MessageType.values()).map(MessageType::toString);
            case "BRANCH" -> lab.branches().stream().map(Branch::name);
            case "COMMAND" -> reference.pages().stream().map(CommandReference.CommandPage::name);
            default -> placeholder.contains("|") ? Arrays.stream(placeholder.split("\\|")) : Stream.of();
        };
    }

    private Stream<String> ids() {
        return lab.nodes().stream().map(n -> Long.toString(n.id()));
    }

    /// Continues or closes a list such as `(1,2`.
    private Stream<String> inList(String word) {
        if (!word.startsWith("(")) {
            return Stream.of("(");
        }
        String prefix = word.substring(0, 1 + Math.max(word.lastIndexOf(','), 0));
        return ids().flatMap(id -> Stream.of(prefix + id + ",", prefix + id + ")"));
    }
}
