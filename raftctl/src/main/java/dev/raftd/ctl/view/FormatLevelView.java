package dev.raftd.ctl.view;

import dev.raftd.MemberIds;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.output.LineOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// One line with the cluster's format level. If members support other levels, it lists them.
final class FormatLevelView {
    /// The level of release cf918151, which reports none.
    private static final int UNREPORTED_LEVEL = 2;

    /// A cluster rises above this level only when a feature needs it.
    private static final int AUTOMATIC_LEVEL_MAX = 3;

    private FormatLevelView() {}

    static void print(List<StatusResponse> members, LineOutput out) {
        OptionalInt level = members.stream().map(StatusResponse::format).filter(Objects::nonNull)
                .mapToInt(StatusResponse.FormatStatus::level).max();
        if (level.isEmpty()) {
            return;
        }
        TreeMap<Integer, List<Long>> bySupport = new TreeMap<>();
        for (StatusResponse member : members) {
            StatusResponse.FormatStatus format = member.format();
            bySupport.computeIfAbsent(format == null ? UNREPORTED_LEVEL : format.supported(), _ -> new ArrayList<>())
                    .add(member.self().id());
        }
        boolean isUniform = bySupport.size() == 1 && (bySupport.firstKey() == level.getAsInt() || level.getAsInt() >= AUTOMATIC_LEVEL_MAX);
        String support = bySupport.entrySet().stream().map(e -> "level " + e.getKey() + " by " + MemberIds.members(e.getValue()))
                .collect(Collectors.joining("; "));
        out.message("format level: " + level.getAsInt() + (isUniform ? "" : " (supported: " + support + ")"));
    }
}
