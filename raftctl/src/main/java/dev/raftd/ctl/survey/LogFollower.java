package dev.raftd.ctl.survey;

import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.LogResponse.LogEntry;
import dev.raftd.api.LogResponse;
import dev.raftd.api.OverwrittenResponse.OverwrittenRange;
import dev.raftd.api.Problem;
import dev.raftd.api.StatusResponse.RaftLogStatus;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.InspectClient;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.Pauses;
import dev.raftd.ctl.view.LogView;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Prints one member's log as it grows, for `log --follow`. An entry appears when it is committed, because until then a later leader can
/// overwrite it, and a printed line cannot be taken back. An instance runs once.
public final class LogFollower {
    private static final long POLL_MILLIS = 100;
    /// An entry that is still not committed after this many polls gets a note.
    private static final int STALLED_POLLS = 10;

    private final Invocation invocation;
    private final Cluster cluster;
    private final LineOutput notes;
    private int status = ExitCode.OK;
    /// The index at which the output starts.
    private long first;
    /// The first index that was neither printed nor reported as missing.
    private long next;
    /// The term of the last printed entry.
    private long term;
    private int stalledPolls;
    private List<OverwrittenRange> reported = List.of();

    public LogFollower(Invocation invocation, Cluster cluster) throws CommandException {
        this.invocation = invocation;
        this.cluster = cluster;
        notes = invocation.named(invocation.session().err());
    }

    /// Returns the exit status after Ctrl-C, or when the output is closed.
    ///
    /// @param from null to start with the last `count` committed entries
    public int follow(@Nullable Long from, int count) throws CommandException, RequestException {
        LogResponse start = new InspectClient(cluster).log(null, null, 1);
        RaftLogStatus log = start.log();
        // --from 1 asks for the whole log, wherever that begins
        first = from != null && from > 1 ? from : Math.max(log.firstIndex(), from == null ? log.committed() - count + 1 : 1);
        next = first;
        Consumer<List<LogEntry>> print = invocation.isJson()
                ? invocation.out()::jsonLines
                : LogView.begin(start, invocation.named(invocation.out()), true)::print;
        // the next endpoint has another log
        Cluster member = cluster.with(List.of(cluster.connected()), cluster.timeout());
        try (Pauses pauses = new Pauses(invocation.session(), member::cancel)) {
            boolean hasMore;
            do {
                hasMore = poll(member, start.node(), print);
            } while (!invocation.out().isBroken() && pauses.pause(hasMore ? 0 : POLL_MILLIS));
        } catch (RequestException e) {
            if (e.kind() != RequestException.RequestFailure.INTERRUPTED) {
                boolean isGone = e.kind() == RequestException.RequestFailure.UNREACHABLE || e.is(ErrorCode.SHUTTING_DOWN);
                throw isGone ? e.reworded(e.problem().detail(), resumption(start.node())) : e;
            }
        } finally {
            member.resume();
        }
        return status;
    }

    private String resumption(long node) {
        return "continue with 'raftctl log --member " + MemberIds.text(node) + " --follow --from " + next + "'";
    }

    /// Returns whether further entries are already committed.
    private boolean poll(Cluster member, long node, Consumer<List<LogEntry>> print) throws CommandException, RequestException {
        LogResponse page = new InspectClient(member).log(next, null, null);
        if (page.node() != node) {
            throw CommandException.incomplete(MemberIds.member(page.node()) + " answered instead of " + MemberIds.member(node),
                    resumption(node) + ", and use -e with the address of one member");
        }
        skipTo(page.entries().isEmpty() ? page.log().firstIndex() : page.entries().getFirst().index());
        List<LogEntry> committed = page.entries().stream().takeWhile(LogEntry::committed).toList();
        if (committed.isEmpty()) {
            noteUncommitted(page);
            return false;
        }
        // only the leader of a later term overwrites entries, and its first commit has an entry of that term
        if (committed.getLast().term() != term) {
            noteOverwritten(member);
        }
        print.accept(committed);
        term = committed.getLast().term();
        next = committed.getLast().index() + 1;
        stalledPolls = 0;
        return next <= page.log().committed();
    }

    private void skipTo(long index) {
        if (index > next) {
            status = ExitCode.INCOMPLETE;
            invocation.warn(Problem.of(0, "incomplete",
                    "the entries " + next + " to " + (index - 1) + " are left out, because a snapshot has replaced them", null,
                    "'raftctl history KEY' may still have their changes"));
            next = index;
        }
    }

    private void noteUncommitted(LogResponse page) {
        stalledPolls = page.entries().isEmpty() ? 0 : stalledPolls + 1;
        if (stalledPolls == STALLED_POLLS && !invocation.isJson()) {
            notes.message(Style.FAINT, "entry " + next + " is not committed yet; 'raftctl why " + next + "' shows the reason");
        }
    }

    private void noteOverwritten(Cluster member) {
        List<OverwrittenRange> all = OverwrittenSurvey.collect(member, member.endpoints(), first, Long.MAX_VALUE);
        List<OverwrittenRange> fresh = all.stream().filter(range -> !reported.contains(range)).toList();
        if (invocation.isJson()) {
            fresh.forEach(notes::json);
        } else {
            OverwrittenSurvey.print(fresh, notes);
        }
        reported = all.isEmpty() ? reported : all;
    }
}
