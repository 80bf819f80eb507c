package dev.raftd.ctl.view;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.raftd.api.Bytes;
import dev.raftd.api.ChangeAuthors.ChangeAuthor;
import dev.raftd.api.KeyChange;
import dev.raftd.api.KeyValue;
import dev.raftd.api.PastChange;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.TextTable;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A change as `history` prints it.
///
/// @param atMillis null if neither a member nor the archive knows it
/// @param user     from the archive
/// @param author   null if no member remembers it
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AuthoredChange(@JsonUnwrapped KeyChange change, @Nullable Long atMillis, @Nullable String user,
        @Nullable ChangeAuthor author) {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT)
            .withZone(ZoneId.systemDefault());

    public static AuthoredChange of(PastChange past, @Nullable ChangeAuthor author) {
        KeyValue kv = past.kv();
        KeyValue previous = past.previous();
        KeyChange change = new KeyChange(kv.key(), kv.version() == 0 ? null : kv.value(), kv.modRevision(), kv.version(),
                kv.lease() == 0 ? null : Long.toHexString(kv.lease()), previous == null ? null : previous.value());
        return new AuthoredChange(change, past.atMillis() != null || author == null ? past.atMillis() : (Long) author.atMillis(),
                past.user(), author);
    }

    /// Empty if both are unknown.
    @JsonIgnore
    public String timeAndClient() {
        return ((atMillis == null ? "" : time()) + (author == null && user == null ? "" : " by " + client())).strip();
    }

    private String time() {
        return atMillis == null ? "-" : TIME.format(Instant.ofEpochMilli(atMillis));
    }

    private String client() {
        return author != null ? ClientsView.name(author.client()) : user != null ? user : "-";
    }

    /// Prints pages as one table. Once the rows are too wide for the screen, prints each author below its change instead of truncating the
    /// values.
    public static final class ChangeTable {
        private final TextTable wide;
        private final TextTable narrow;
        private final boolean showsKeys;
        private final ValueText values;
        private final LineOutput out;
        private boolean isWide = true;

        public ChangeTable(boolean showsKeys, ValueText values, LineOutput out) {
            this.showsKeys = showsKeys;
            this.values = values;
            this.out = out;
            // scripts rely on the positions of the first three columns of a key's history
            List<String> headings = showsKeys ? List.of("REVISION", "VERSION", "KEY", "VALUE") : List.of("REVISION", "VERSION", "VALUE");
            narrow = new TextTable(headings.toArray(String[]::new));
            wide = new TextTable(Stream.concat(headings.stream(), Stream.of("TIME", "CLIENT")).toArray(String[]::new));
        }

        public void print(List<AuthoredChange> page) {
            if (isWide) {
                page.forEach(row -> wide.row(cells(row.change, row.time(), row.client())));
                isWide = wide.fits(out);
            }
            if (!isWide) {
                page.forEach(row -> narrow.row(cells(row.change)).note(row.timeAndClient().isEmpty() ? "by -" : row.timeAndClient()));
            }
            (isWide ? wide : narrow).printPage(out);
        }

        private Object[] cells(KeyChange change, String... more) {
            List<Object> cells = new ArrayList<>(List.of(change.revision(), change.version()));
            if (showsKeys) {
                cells.add(Printable.word(change.key()));
            }
            Bytes value = change.value();
            cells.add(value == null ? "(deleted)" : Printable.cut(values.word(change.key(), value), KeyValueView.VALUE_CHARACTERS_MAX));
            cells.addAll(List.of(more));
            return cells.toArray();
        }
    }
}
