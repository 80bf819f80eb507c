package dev.raftd.ctl.shell;

import dev.raftd.ctl.shell.ShellWords.Word;
import dev.raftd.text.PrintedCommand;
import java.util.ArrayList;
import java.util.List;
import org.jline.reader.EOFError;
import org.jline.reader.ParsedLine;
import org.jline.reader.impl.DefaultParser;

/// Adapts [ShellWords] to JLine. A line with an open quote continues on the next line.
final class PosixParser extends DefaultParser {
    @Override
    public ParsedLine parse(String line, int cursor, ParseContext context) {
        ShellWords split = ShellWords.of(line);
        if (split.unclosed() != null && context == ParseContext.ACCEPT_LINE) {
            throw new EOFError(-1, -1, "open quote", split.unclosed().toString());
        }
        List<String> words = new ArrayList<>(split.texts());
        int index = (int) split.words().stream().filter(word -> word.end() < cursor).count();
        if (index == words.size() || cursor < split.words().get(index).start()) {
            words.add(index, ""); // the cursor is between words
            return parsed(line, cursor, words, index, new Word("", cursor, cursor));
        }
        return parsed(line, cursor, words, index, split.words().get(index));
    }

    private ParsedLine parsed(String line, int cursor, List<String> words, int index, Word word) {
        int wordCursor = String.join("", ShellWords.of(line.substring(word.start(), cursor)).texts()).length();
        return new ArgumentList(line, words, index, wordCursor, cursor, null, cursor - word.start(), word.end() - word.start()) {
            /// An incomplete word keeps its quote open.
            @Override
            public CharSequence escape(CharSequence candidate, boolean complete) {
                String quoted = PrintedCommand.quote(candidate.toString());
                boolean open = !complete && quoted.endsWith("'");
                return open ? quoted.substring(0, quoted.length() - 1) : quoted;
            }
        };
    }
}
