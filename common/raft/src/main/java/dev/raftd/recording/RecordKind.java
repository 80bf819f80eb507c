package dev.raftd.recording;

import org.jspecify.annotations.Nullable;

/// The type of a record. The ordinal is stored in the file, so new types must be added at the end.
enum RecordKind {
    // inputs; each starts an event
    TICK,
    STEP,
    /// The response to the oldest pending MsgStorageApply. The replay can derive the message, so it is not recorded.
    APPLIED,
    LOCAL_REQUEST,
    PROPOSE,
    APPLY_CONF_CHANGE,
    SET_TIMEOUT,
    TAKE_READY,
    ADVANCE,
    // the event's election timeouts, storage results and Ready
    TIMEOUT_DRAWN,
    FIRST_INDEX,
    LAST_INDEX,
    SNAPSHOT,
    TERM,
    ENTRIES,
    /// Storage returned fewer entries than requested; only the count is recorded.
    ENTRY_COUNT,
    READY;

    private static final RecordKind[] KINDS = values();

    boolean isInput() {
        return ordinal() <= ADVANCE.ordinal();
    }

    /// Whether the input comes from outside and needs its own timestamp. Other inputs reuse the time of the previous one.
    boolean isExternal() {
        return this == TICK || this == STEP || this == LOCAL_REQUEST || this == PROPOSE;
    }

    static @Nullable RecordKind of(int number) {
        return number < KINDS.length ? KINDS[number] : null;
    }
}
