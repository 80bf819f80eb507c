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
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The changes of a key with their authors, oldest first. As JSON, it is a [HistoryResponse] with one more field in each change.
public record AuthoredHistory(long revision, List<AuthoredChange> changes) {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT)
            .withZone(ZoneId.systemDefault());

    /// @param author null if no member remembers it
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record AuthoredChange(@JsonUnwrapped KeyChange change, @Nullable ChangeAuthor author) {}

    public static AuthoredHistory of(HistoryResponse history, List<ChangeAuthor> authors) {
        Map<Long, ChangeAuthor> byRevision = new HashMap<>();
        authors.forEach(author -> byRevision.putIfAbsent(author.revision(), author));
        return new AuthoredHistory(history.revision(),
                history.changes().stream().map(change -> new AuthoredChange(change, byRevision.get(change.revision()))).toList());
    }

    public static String timeAndClient(ChangeAuthor author) {
        return TIME.format(Instant.ofEpochMilli(author.atMillis())) + " by " + ClientsView.name(author.client());
    }

    /// If the rows are too wide for the screen, prints each author below its change instead of truncating the values.
    public void print(ValueText values, LineOutput out) {
        // scripts rely on the positions of the first three columns
        TextTable wide = new TextTable("REVISION", "VERSION", "VALUE", "TIME", "CLIENT");
        TextTable narrow = new TextTable("REVISION", "VERSION", "VALUE");
        for (AuthoredChange row : changes) {
            KeyChange change = row.change;
            Bytes value = change.value();
            String text = value == null ? "(deleted)" : Printable.cut(values.word(change.key(), value), KeyValueView.VALUE_CHARACTERS_MAX);
            String time = row.author == null ? "-" : TIME.format(Instant.ofEpochMilli(row.author.atMillis()));
            String client = row.author == null ? "-" : ClientsView.name(row.author.client());
            wide.row(change.revision(), change.version(), text, time, client);
            narrow.row(change.revision(), change.version(), text).note(row.author == null ? "by -" : timeAndClient(row.author));
        }
        out.table(wide.fits(out) ? wide : narrow);
    }
}
