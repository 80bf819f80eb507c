package dev.raftd.ctl.view;

import dev.raftd.MemberIds;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.output.LineOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// One line with the cluster's format level. If members support different levels, it lists them.
final class FormatLevelView {
    private FormatLevelView() {}

    static void print(List<StatusResponse> members, LineOutput out) {
        int level = 0;
        TreeMap<Integer, List<Long>> bySupport = new TreeMap<>();
        for (StatusResponse member : members) {
            StatusResponse.FormatStatus format = member.format();
            if (format != null) {
                level = Math.max(level, format.level());
                bySupport.computeIfAbsent(format.supported(), _ -> new ArrayList<>()).add(member.self().id());
            }
        }
        if (bySupport.isEmpty()) {
            return;
        }
        String support = bySupport.entrySet().stream().map(e -> "level " + e.getKey() + " by " + MemberIds.members(e.getValue()))
                .collect(Collectors.joining("; "));
        out.message("format level: " + level + (bySupport.size() == 1 ? "" : " (supported: " + support + ")"));
    }
}
