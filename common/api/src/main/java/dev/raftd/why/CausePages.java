package dev.raftd.why;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.StringJoiner;

/// The explanation of each code: what it means, its symptoms, what to do, what not to do.
public final class CausePages {
    private CausePages() {}

    /// What the code means, in one sentence: the first paragraph of its page.
    public static String meaning(CauseCode code) {
        StringJoiner sentence = new StringJoiner(" ");
        for (String line : of(code).lines().skip(1).toList()) {
            sentence.add(line.strip());
            if (line.endsWith(".")) {
                break;
            }
        }
        return sentence.toString();
    }

    /// The whole page; each line ends with a line feed.
    public static String of(CauseCode code) {
        String name = code + ".txt";
        try (InputStream page = CausePages.class.getResourceAsStream(name)) {
            if (page == null) {
                throw new IllegalStateException("missing page " + name);
            }
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
