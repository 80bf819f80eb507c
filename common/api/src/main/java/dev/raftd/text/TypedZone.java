package dev.raftd.text;

import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.zone.ZoneOffsetTransition;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The zone of a typed time.
///
/// @param abbreviation one of the local zone's, which chooses between standard and daylight saving time; null for none
record TypedZone(ZoneId id, @Nullable String abbreviation) {
    private static final DateTimeFormatter ABBREVIATION = DateTimeFormatter.ofPattern("zzz", Locale.US);

    /// @param text empty for the zone of `now`
    static TypedZone of(String text, ZonedDateTime now) {
        String name = text.toUpperCase(Locale.ROOT);
        if (name.isEmpty()) {
            return new TypedZone(now.getZone(), null);
        }
        if (!name.matches("[A-Z]{3,5}") || name.equals("UTC") || name.equals("GMT")) {
            return new TypedZone(ZoneId.of(text.contains("/") ? text : name), null);
        }
        if (IntStream.range(0, 12).anyMatch(months -> ABBREVIATION.format(now.minusMonths(months)).equalsIgnoreCase(name))) {
            return new TypedZone(now.getZone(), name);
        }
        if (!name.equals(text) && !name.endsWith("T")) {
            throw new DateTimeException(text + " is not a zone");
        }
        return new TypedZone(ZoneOffset.ofHours(offsetHours(name, now.getZone())), null);
    }

    /// Knows common abbreviations that have one meaning. BST, CDT, CST, IST and PST have several.
    private static int offsetHours(String abbreviation, ZoneId local) {
        return switch (abbreviation) {
            case "PDT" -> -7;
            case "MDT" -> -6;
            case "EST" -> -5;
            case "EDT" -> -4;
            case "WET" -> 0;
            case "CET", "WEST" -> 1;
            case "CEST", "EET" -> 2;
            case "EEST", "MSK" -> 3;
            case "JST", "KST" -> 9;
            case "AEST" -> 10;
            case "AEDT" -> 11;
            default -> throw new AmbiguousTimeException(abbreviation + " is not the local zone (" + local
                    + "), and an abbreviation can stand for several zones; replace it with an offset such as +05:30");
        };
    }

    /// The one moment at which the zone's clocks show a time.
    ZonedDateTime resolve(LocalDateTime time, ZonedDateTime now) {
        ZoneOffsetTransition change = id.getRules().getTransition(time);
        if (change != null && change.isGap()) {
            throw atClockChange("skip", time, change);
        }
        List<ZonedDateTime> moments = id.getRules().getValidOffsets(time).stream().map(offset -> ZonedDateTime.ofStrict(time, offset, id))
                .filter(moment -> abbreviation == null || ABBREVIATION.format(moment).equalsIgnoreCase(abbreviation)).toList();
        if (moments.isEmpty()) {
            throw new AmbiguousTimeException(id + " has " + ABBREVIATION.format(time.atZone(id)) + " at that time, not " + abbreviation
                    + "; omit the zone, or replace it with an offset");
        }
        // a second occurrence that is still to come cannot be meant
        if (change != null && moments.size() > 1 && !moments.getLast().isAfter(now)) {
            throw atClockChange("repeat", time, change);
        }
        return moments.getFirst();
    }

    private AmbiguousTimeException atClockChange(String verb, LocalDateTime time, ZoneOffsetTransition change) {
        return new AmbiguousTimeException("the clocks of " + id + " change on " + time.toLocalDate() + " and " + verb + " that time; write "
                + time.atOffset(change.getOffsetBefore()) + " or " + time.atOffset(change.getOffsetAfter()));
    }
}
