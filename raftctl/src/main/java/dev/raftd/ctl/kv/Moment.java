package dev.raftd.ctl.kv;

import dev.raftd.api.ErrorCode;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.kv.RevisionLookup.FoundRevision;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.ProgressLine;
import dev.raftd.text.TimeText;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import org.jspecify.annotations.Nullable;

/// A point in the store's past that the user has named: a revision or a time.
///
/// @param option the option that has named it
/// @param time   null for a revision
public record Moment(String option, String text, @Nullable ZonedDateTime time, ZonedDateTime now) {
    /// How the help names the value of every option that takes a moment.
    public static final String LABEL = "REVISION|TIME";

    public static Moment parse(String option, String text) throws CommandException {
        ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault());
        if (text.matches("-?\\d+")) {
            if (!text.matches("0*[1-9]\\d{0,17}")) {
                throw CommandException.usage("usage", option + ": " + text + " is not a revision",
                        "use a number from 1 to the store's revision");
            }
            return new Moment(option, text, null, now);
        }
        try {
            return new Moment(option, text, TimeText.moment(text, now), now);
        } catch (DateTimeException e) {
            throw CommandException.usage("usage", option + ": " + e.getMessage(), "use such a time, or a revision");
        }
    }

    /// For a time, finds the revision and prints it at once, because a killed process cannot print it later.
    public long revision(Invocation invocation) throws CommandException, RequestException {
        if (time == null) {
            return Long.parseLong(text);
        }
        String described = option + " is " + TimeText.describe(time, now);
        FoundRevision found;
        try (ProgressLine progress = new ProgressLine(invocation)) {
            found = new RevisionLookup(invocation.cluster(), time.toInstant().toEpochMilli(), progress).find();
        } catch (RequestException e) {
            String next = "use " + option + " REVISION; 'raftctl history KEY' shows the revisions at which a key was changed or deleted";
            RequestException explained = e.is(ErrorCode.ARCHIVE_UNREADABLE)
                    ? e.reworded("no member remembers that time; " + e.problem().detail(), e.problem().next() + ", or " + next)
                    : withoutArchive(e, "the revision at that time is unknown", next);
            throw explained.reworded(described + ": " + explained.problem().detail(), explained.problem().next());
        }
        announce(invocation, described + ": revision " + found.revision()
                + (found.isExact() ? "" : ", which may lack writes of the " + RevisionLookup.TOLERANCE_SECONDS + " s before that time"));
        return found.revision();
    }

    private static void announce(Invocation invocation, String text) {
        // with -o json, programs read standard error as one object
        if (!invocation.isJson()) {
            invocation.session().err().message(text);
        }
    }

    /// Like [#revision], but a time before the cluster's first change means the empty store. That is right for the bounds of a list of
    /// changes. For a read or a revert, such a time is more likely a mistake.
    public long revisionOrStart(Invocation invocation) throws CommandException, RequestException {
        try {
            return revision(invocation);
        } catch (RequestException e) {
            boolean isUnknown = e.is(ErrorCode.NO_ARCHIVE) || e.is(ErrorCode.NOT_IN_ARCHIVE);
            if (time != null && isUnknown && RevisionLookup.isBeforeFirstChange(invocation.cluster(), time.toInstant().toEpochMilli())) {
                announce(invocation, option + " is " + TimeText.describe(time, now) + ": revision 1, before the first change");
                return 1;
            }
            throw e;
        }
    }

    /// The archive has failed to supply the keys of a revision that the store has compacted.
    public static RequestException withoutArchive(RequestException e, RequestException compacted) {
        return withoutArchive(e, compacted.problem().detail(),
                "choose a revision that the store has, or read the keys from a backup with 'raftd restore'");
    }

    /// Explains why the archive was needed.
    private static RequestException withoutArchive(RequestException e, String need, String next) {
        if (e.is(ErrorCode.PERMISSION_DENIED)) {
            return e.reworded(need + "; only root can ask for an archive, and " + e.problem().detail(), next);
        }
        return e.is(ErrorCode.NO_ARCHIVE) ? e.reworded(need + "; the member has no archive, because it runs without --backup-to", next) : e;
    }
}
