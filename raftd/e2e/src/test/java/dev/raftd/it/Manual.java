package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// Reads the pages in `docs`, so that tests run what a reader would type.
public final class Manual {
    private static final Pattern BLOCK = Pattern.compile("(?s)( *)```\\w+\n(.*?) *```");

    private Manual() {}

    public static String page(String name) throws IOException {
        return Files.readString(Path.of(System.getProperty("top.dir"), "docs", name));
    }

    /// The fenced blocks under a heading of the second level, without the indentation of a list. Exactly one page must have the heading.
    public static List<String> blocks(String heading, String... pages) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String name : pages) {
            text.append(page(name));
        }
        String[] parts = text.toString().split("\n## " + Pattern.quote(heading) + "\n", -1);
        assertThat(parts.length - 1).as("headings '%s' in %s", heading, List.of(pages)).isOne();
        return BLOCK.matcher(parts[1].split("\n## ", 2)[0]).results().map(block -> block.group(2).indent(-block.group(1).length()))
                .toList();
    }
}
