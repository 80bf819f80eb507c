package dev.raftd.server.protocol.admin;

import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.util.StdConverter;
import dev.raftd.api.ApiJson;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.StatusResponse;

/// Encodes the status and the evidence for callers who may not read every key. The only keys in them are those of the slowest watch,
/// and those that a source has changed after a switch.
final class StatusWithoutKeys {
    static final ObjectWriter WRITER = ApiJson.strict().addMixIn(StatusResponse.WatchStatus.class, HiddenKeys.class)
            .addMixIn(FollowStatus.SwitchStatus.class, HiddenKeys.class).writer();

    private StatusWithoutKeys() {}

    interface HiddenKeys {
        @JsonSerialize(converter = ToEmpty.class)
        String oldestKeys();

        @JsonSerialize(converter = ToEmpty.class)
        String strayKeys();
    }

    static final class ToEmpty extends StdConverter<String, String> {
        @Override
        public String convert(String keys) {
            return "";
        }
    }
}
