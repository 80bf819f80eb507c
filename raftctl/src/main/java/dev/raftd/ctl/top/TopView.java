package dev.raftd.ctl.top;

import java.util.Locale;

/// What `top` shows.
public enum TopView {
    MEMBERS,
    CLIENTS,
    /// The load by key prefix.
    PREFIXES,
    SPACE;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
