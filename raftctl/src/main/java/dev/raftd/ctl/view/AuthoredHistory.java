package dev.raftd.ctl.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.raftd.api.Bytes;
import dev.raftd.api.ChangeAuthors.ChangeAuthor;
import dev.raftd.api.HistoryResponse;
import dev.raftd.api.KeyChange;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.TextTable;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Changes of a key with their authors, oldest first. As JSON, it is a [HistoryResponse] without `next`, and with one more field in each
/// change.
public record AuthoredHistory(long revision, List<AuthoredChange> changes) {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT)
            .withZone(ZoneId.systemDefault());

    /// @param author null if no member remembers it
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record AuthoredChange(@JsonUnwrapped KeyChange change, @Nullable ChangeAuthor author) {}

    /// @param authors by revision
    public static AuthoredHistory of(HistoryResponse history, Map<Long, ChangeAuthor> authors) {
        return new AuthoredHistory(history.revision(),
                history.changes().stream().map(change -> new AuthoredChange(change, authors.get(change.revision()))).toList());
    }

    public static String timeAndClient(ChangeAuthor author) {
        return TIME.format(Instant.ofEpochMilli(author.atMillis())) + " by " + ClientsView.name(author.client());
    }

    /// Prints pages as one table. Once the rows are too wide for the screen, prints each author below its change instead of truncating the
    /// values.
    public static final class ChangeTable {
        // scripts rely on the positions of the first three columns
        private final TextTable wide = new TextTable("REVISION", "VERSION", "VALUE", "TIME", "CLIENT");
        private final TextTable narrow = new TextTable("REVISION", "VERSION", "VALUE");
        private final ValueText values;
        private final LineOutput out;
        private boolean isWide = true;

        public ChangeTable(ValueText values, LineOutput out) {
            this.values = values;
            this.out = out;
        }

        public void print(AuthoredHistory page) {
            if (isWide) {
                page.changes.forEach(row -> wide.row(row.change.revision(), row.change.version(), text(row.change),
                        row.author == null ? "-" : TIME.format(Instant.ofEpochMilli(row.author.atMillis())),
                        row.author == null ? "-" : ClientsView.name(row.author.client())));
                isWide = wide.fits(out);
            }
            if (!isWide) {
                page.changes.forEach(row -> narrow.row(row.change.revision(), row.change.version(), text(row.change))
                        .note(row.author == null ? "by -" : timeAndClient(row.author)));
            }
            (isWide ? wide : narrow).printPage(out);
        }

        private String text(KeyChange change) {
            Bytes value = change.value();
            return value == null ? "(deleted)" : Printable.cut(values.word(change.key(), value), KeyValueView.VALUE_CHARACTERS_MAX);
        }
    }
}
