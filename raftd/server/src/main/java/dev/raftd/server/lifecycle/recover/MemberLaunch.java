package dev.raftd.server.lifecycle.recover;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The options with which the operator starts a member, as far as printed commands repeat them. Contains no secrets.
///
/// @param byName whether the member has no `--id`
/// @param key    the value of `--id`, or else of `--name`
/// @param listed the ids or names in `--peers` or `--initial-cluster`, by peer URL
public record MemberLaunch(boolean byName, String key, Map<String, String> listed, String token, S3Access s3) {
    /// @param options      the `--backup-s3-…` options, except the keys
    /// @param keysFile     the configuration file if it contains the keys, otherwise null
    /// @param needsKeys    whether the keys come from flags or variables, which a printed command cannot repeat
    public record S3Access(List<String> options, @Nullable String keysFile, boolean needsKeys) {
        public static final S3Access NONE = new S3Access(List.of(), null, false);

        public S3Access {
            options = List.copyOf(options);
        }
    }

    public MemberLaunch {
        listed = Map.copyOf(listed);
    }
}
