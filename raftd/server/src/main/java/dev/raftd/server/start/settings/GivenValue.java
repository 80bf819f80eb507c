package dev.raftd.server.start.settings;

import java.util.regex.Pattern;

/// The text of a setting, and its origin.
///
/// @param name   the spelling that was used, without dashes or `experimental-` in front
/// @param value  a list is separated by commas
/// @param source the flag, the variable, or the file and the line
public record GivenValue(String name, String value, SourceKind kind, String source) {
    private static final String HIDDEN = "(hidden)";
    /// A secret key for S3 may contain slashes.
    private static final Pattern URL_USER = Pattern.compile("(?<=://)([^/,\\s]*:[^,\\s]*|[^/,\\s]+)(?=@)");

    /// In the order of priority.
    public enum SourceKind {
        FLAG,
        VARIABLE,
        FILE
    }

    GivenValue withValue(String text) {
        return new GivenValue(name, text, kind, source);
    }

    /// The start of an error message about this value.
    String where() {
        return kind == SourceKind.FILE ? source + ": " + name : source;
    }

    /// The value without secrets. The flags of etcd that have no effect may carry some, too.
    public String shown() {
        Setting<?> setting = SettingTable.find(name);
        boolean isSecret = setting == null ? name.matches(".*-(password|user|key|token)") : setting.has(Setting.Trait.SECRET);
        return isSecret ? HIDDEN : URL_USER.matcher(value).replaceAll(HIDDEN);
    }
}
