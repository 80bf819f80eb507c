package dev.raftd.server.lifecycle.repair;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The progress of a founding or a repair, as stored in the data directory.
///
/// @param clusterId 0 if it is unknown
/// @param formerId  the member's id before the repair, 0 if it is unknown
/// @param offeredId the id that the leader has offered, 0 for none
/// @param copy      number of the subdirectory for the old data, 0 for none
public record RepairNote(NoteStage stage, long clusterId, long formerId, long offeredId, int copy) {
    private static final Pattern TEXT = Pattern.compile("(raftd self-repair, format 1\nstage ([a-z_]+)\ncluster ([0-9a-f]{1,16})\n"
            + "former (\\d{1,20})\noffered (\\d{1,20})\ncopy (\\d)\n)checksum ([0-9a-f]{1,8})");

    /// The names are stored.
    public enum NoteStage {
        /// All members were empty.
        FOUNDING,
        /// The directory has no data, but a cluster exists.
        EMPTIED,
        DAMAGED,
        ROLLED_BACK,
        /// The data is that of a removed member, which wants to join again.
        REMOVED,
        /// The new id is committed, or the old one is removed, and the old data is being moved.
        SETTING_ASIDE
    }

    public RepairNote(NoteStage stage, long clusterId, long formerId) {
        this(stage, clusterId, formerId, 0, 0);
    }

    /// Whether the directory contains data of an earlier run.
    public boolean hasData() {
        return stage != NoteStage.FOUNDING && stage != NoteStage.EMPTIED;
    }

    public String encode() {
        String text = "raftd self-repair, format 1\nstage " + stage.name().toLowerCase(Locale.ROOT) + "\ncluster "
                + Long.toHexString(clusterId) + "\nformer " + Long.toUnsignedString(formerId) + "\noffered "
                + Long.toUnsignedString(offeredId) + "\ncopy " + copy + "\n";
        return text + "checksum " + checksum(text) + "\n";
    }

    /// Returns null if the text is damaged.
    public static @Nullable RepairNote decode(String text) {
        Matcher fields = TEXT.matcher(text.strip());
        if (!fields.matches() || !fields.group(7).equals(checksum(fields.group(1)))) {
            return null;
        }
        return new RepairNote(NoteStage.valueOf(fields.group(2).toUpperCase(Locale.ROOT)), Long.parseUnsignedLong(fields.group(3), 16),
                Long.parseUnsignedLong(fields.group(4)), Long.parseUnsignedLong(fields.group(5)), Integer.parseInt(fields.group(6)));
    }

    private static String checksum(String text) {
        CRC32C checksum = new CRC32C();
        checksum.update(text.getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(checksum.getValue());
    }
}
