package dev.raftd.server.insight.inspect;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.ApiJson;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The most recent records of one type, in bounded memory. They can be saved as text for the next process. Thread-safe.
public final class SavedRecords<T> {
    private final Class<T> type;
    private final int capacity;
    private final ObjectMapper json = ApiJson.lenient();
    private final ArrayDeque<T> records = new ArrayDeque<>();
    private boolean isSaved = true;

    /// @param type     a record that rejects null fields
    /// @param capacity maximum number of records
    public SavedRecords(Class<T> type, int capacity) {
        this.type = type;
        this.capacity = capacity;
    }

    public synchronized void add(T record) {
        records.add(record);
        if (records.size() > capacity) {
            records.removeFirst();
        }
        isSaved = false;
    }

    /// The records, oldest first.
    public synchronized List<T> list() {
        return List.copyOf(records);
    }

    /// The records as text, one per line; null if none was added since the last call. If the text cannot be saved,
    /// call [#markUnsaved].
    public synchronized @Nullable String unsaved() {
        if (isSaved) {
            return null;
        }
        StringBuilder text = new StringBuilder();
        try {
            for (T record : records) {
                text.append(json.writeValueAsString(record)).append('\n');
            }
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot write a record as JSON", e);
        }
        isSaved = true;
        return text.toString();
    }

    /// Makes [#unsaved] return the records again.
    public synchronized void markUnsaved() {
        isSaved = false;
    }

    /// Restores the text that [#unsaved] returned in an earlier process. Ignores an incomplete last line, which a crash can leave.
    ///
    /// @return false if a line was ignored because it is not a record
    public synchronized boolean restore(String text) {
        boolean isIntact = true;
        for (String line : text.lines().toList()) {
            try {
                T record = json.readValue(line, type);
                if (record != null && records.size() < capacity) {
                    records.add(record);
                }
            } catch (JsonProcessingException e) {
                isIntact = false;
            }
        }
        return isIntact;
    }
}
