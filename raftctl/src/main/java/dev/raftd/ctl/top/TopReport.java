package dev.raftd.ctl.top;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.Problem;
import dev.raftd.api.SpaceResponse;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.top.StatusPoller.Poll.PolledMember;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The data behind the views, for `top -o json`. A part is null if it was not requested or its request failed.
///
/// @param errors why parts are missing, by their names
@JsonInclude(JsonInclude.Include.NON_EMPTY)
record TopReport(@Nullable List<PolledMember> members, @Nullable ClientsResponse clients, @Nullable SpaceResponse space,
        Map<String, Problem> errors) {
    static TopReport of(TopView view, StatusPoller members, UsagePoller usage) throws RequestException {
        return switch (view) {
            case MEMBERS -> new TopReport(members.poll().answers(), null, null, Map.of());
            case CLIENTS, PREFIXES -> new TopReport(null, usage.clients(), null, Map.of());
            case SPACE -> new TopReport(null, null, usage.space(), Map.of());
        };
    }

    static TopReport ofAllViews(StatusPoller members, UsagePoller usage) {
        Map<String, Problem> errors = new LinkedHashMap<>();
        ClientsResponse clients = null;
        SpaceResponse space = null;
        try {
            clients = usage.clients();
        } catch (RequestException e) {
            errors.put("clients", e.problem());
        }
        try {
            space = usage.space();
        } catch (RequestException e) {
            errors.put("space", e.problem());
        }
        return new TopReport(members.poll().answers(), clients, space, errors);
    }
}
