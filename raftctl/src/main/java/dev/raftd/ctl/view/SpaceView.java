package dev.raftd.ctl.view;

import dev.raftd.MemberIds;
import dev.raftd.api.KubernetesKey;
import dev.raftd.api.SpaceResponse;
import dev.raftd.api.SpaceResponse.SpaceNode;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Numbers;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.TextTable;
import dev.raftd.text.DurationText;
import java.util.ArrayList;
import java.util.List;

/// The sizes of prefixes as a tree, largest first.
public final class SpaceView {
    private static final String PREFIX = "PREFIX";
    private static final String KUBERNETES = "KUBERNETES";
    private static final String OLD_VERSIONS = "OLD VERSIONS";
    private static final String INDENT = "  ";

    private final SpaceResponse space;
    private final boolean hasKubernetes;
    private final TextTable table;

    private SpaceView(SpaceResponse space) {
        this.space = space;
        hasKubernetes = hasKubernetes(space.root());
        List<String> headings = new ArrayList<>(List.of(PREFIX, "KEYS", aligned("LIVE"), OLD_VERSIONS, aligned("OLD"), aligned("GROWTH")));
        if (hasKubernetes) {
            headings.add(KUBERNETES);
        }
        table = new TextTable(headings.toArray(String[]::new)).cut(PREFIX)
                .optional(hasKubernetes ? new String[]{OLD_VERSIONS, KUBERNETES} : new String[]{OLD_VERSIONS});
    }

    /// Fits the table into the width of the output.
    public static void print(SpaceResponse space, LineOutput out) {
        SpaceView view = new SpaceView(space);
        view.add(space.root(), "");
        out.withoutNames().table(view.table);
        out.line(MemberIds.member(space.member()) + ", revision " + space.revision() + "; "
                + (Boolean.TRUE.equals(space.partial()) ? "only keys that you may read; " : "")
                + (space.growthMillis() == 0
                        ? "growth is not known yet"
                        : "growth in the last " + DurationText.of(space.growthMillis())));
    }

    private static boolean hasKubernetes(SpaceNode node) {
        return KubernetesKey.of(node.prefix()) != null || node.children().stream().anyMatch(SpaceView::hasKubernetes);
    }

    private void add(SpaceNode node, String indent) {
        KubernetesKey object = KubernetesKey.of(node.prefix());
        row(indent + (node.prefix().isEmpty() ? "(all keys)" : Printable.word(node.prefix())), node, growth(node.growthBytes()),
                object == null ? "" : object.describe());
        SpaceNode rest = node;
        for (SpaceNode child : node.children()) {
            add(child, indent + INDENT);
            rest = new SpaceNode(node.prefix(), rest.keys() - child.keys(), rest.liveBytes() - child.liveBytes(),
                    rest.oldVersions() - child.oldVersions(), rest.oldBytes() - child.oldBytes(), 0, List.of());
        }
        if (!node.children().isEmpty() && rest.liveBytes() + rest.oldBytes() > 0) {
            row(indent + INDENT + "(other)", rest, "", "");
        }
    }

    private void row(String name, SpaceNode node, String growth, String kubernetes) {
        List<Object> cells = new ArrayList<>(List.of(name, node.keys(), aligned(Numbers.bytes(node.liveBytes())), node.oldVersions(),
                aligned(Numbers.bytes(node.oldBytes())), aligned(growth)));
        if (hasKubernetes) {
            cells.add(kubernetes);
        }
        table.row(cells.toArray());
    }

    private String growth(long bytes) {
        if (space.growthMillis() == 0) {
            return "-";
        }
        return bytes == 0 ? "0 B" : (bytes > 0 ? "+" : "-") + Numbers.bytes(Math.abs(bytes));
    }

    /// A table aligns only numbers to the right. The longest size is like `+1.23 MiB`.
    private static String aligned(String size) {
        return " ".repeat(Math.max(0, 9 - size.length())) + size;
    }
}
