package dev.raftd.ctl.shell;

import dev.raftd.ctl.client.Endpoint;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What earlier commands have left for the prompt and for completion.
///
/// @param connection null unless `connect` has chosen a member
/// @param faults     the active faults of `raftctl dev`
/// @param devIds     the members that `raftctl dev` has started, also those that are down
public record ShellState(@Nullable Connection connection, List<String> faults, List<Long> devIds) {
    static final ShellState NONE = new ShellState(null, List.of(), List.of());

    /// @param label the member's name or id
    public record Connection(Endpoint endpoint, String label) {}
}
