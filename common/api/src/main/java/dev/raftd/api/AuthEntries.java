package dev.raftd.api;

import org.jspecify.annotations.Nullable;

/// Recognises the log entries on users and roles without decoding them. They can contain the hash of a password or token, so programs
/// must not show their raw bytes.
public final class AuthEntries {
    /// The kind of a command is its second byte, after the format.
    public static final int FIRST_KIND = 10;
    public static final int LAST_KIND = 21;
    /// The command with which a copy replaces all users and roles.
    public static final int COPIED_KIND = 27;
    private static final int FIRST_FORMAT = 3;
    /// An entry that starts with a printable character is not from the daemon.
    private static final int LAST_FORMAT = ' ' - 1;

    private AuthEntries() {}

    /// The text to show instead of the bytes of such an entry; null for any other entry.
    public static @Nullable String placeholder(byte[] data) {
        boolean isAuth = data.length > 1 && data[0] >= FIRST_FORMAT && data[0] <= LAST_FORMAT
                && ((data[1] >= FIRST_KIND && data[1] <= LAST_KIND) || data[1] == COPIED_KIND);
        return isAuth ? "(command on users or roles, " + data.length + " bytes)" : null;
    }
}
