package dev.raftd.recording;

/// The bytes are not a recording, or the recording is damaged.
public final class RecordingException extends Exception {
    private static final long serialVersionUID = 1;

    private final long offset;

    /// @param offset byte position of the error
    public RecordingException(String message, long offset) {
        super(message);
        this.offset = offset;
    }

    public long offset() {
        return offset;
    }
}
