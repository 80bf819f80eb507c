package dev.raftd.ctl.survey;

import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence;
import dev.raftd.api.LogResponse.LogEntry;
import dev.raftd.api.OverwrittenResponse.OverwrittenRange;
import dev.raftd.api.StateName;
import dev.raftd.api.StatusResponse.RaftLogStatus;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.lab.LogComparison.MemberLog;
import dev.raftd.ctl.lab.LogComparison;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.ClusterStatus;
import dev.raftd.why.ClusterEvidence;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads the same indexes from the logs of all members, for `log --all`.
public record LogSurvey(@Nullable Long from, @Nullable Long to, @Nullable Integer limit) {
    private static final int DEFAULT_LIMIT = 10;

    private record Window(long first, long last) {}

    public int show(Invocation invocation) throws CommandException, RequestException {
        if (from != null && to != null && from > to) {
            throw CommandException.usage("usage", "--from " + from + " is larger than --to " + to, "swap them");
        }
        Cluster cluster = invocation.cluster();
        ClusterSurvey survey = new ClusterSurvey(cluster, 0);
        ClusterEvidence all = survey.collect();
        ClusterStatus status = ClusterStatus.of(all);
        List<Window> windows = windows(status.members().stream().map(StatusResponse::log).toList());
        SortedMap<Long, MemberLog> logs = new TreeMap<>(Long::compareUnsigned);
        all.silent().forEach(silent -> logs.put(silent.id(), MemberLog.missing(silent.id(), silent.detail())));
        List<Endpoint> answered = new ArrayList<>();
        for (Evidence member : all.evidence()) {
            Endpoint endpoint = survey.endpointOf(member);
            StatusResponse own = member.status();
            if (endpoint == null || own == null || !status.members().contains(own)) {
                logs.putIfAbsent(member.id(),
                        MemberLog.missing(member.id(), own == null ? "its raft loop is busy" : "it belongs to another cluster"));
            } else {
                logs.put(member.id(), read(cluster.with(List.of(endpoint), cluster.timeout()), own, windows));
                answered.add(endpoint);
            }
        }
        LogComparison comparison = new LogComparison(List.copyOf(logs.values()));
        long first = windows.stream().mapToLong(Window::first).min().orElse(Objects.requireNonNullElse(from, 0L));
        long last = Math.min(Objects.requireNonNullElse(to, Long.MAX_VALUE),
                from == null || limit == null ? Long.MAX_VALUE : first + limit - 1);
        List<OverwrittenRange> overwritten = OverwrittenSurvey.collect(cluster, answered, first, last);
        invocation.showNamed(new OverwrittenSurvey.WithOverwritten<>(comparison, overwritten), all, (_, out) -> {
            comparison.print(out);
            OverwrittenSurvey.print(overwritten, out);
        });
        List<Long> unread = logs.values().stream().filter(log -> log.log() == null).map(MemberLog::id).toList();
        if (!unread.isEmpty()) {
            throw CommandException.incomplete("the log of " + MemberIds.members(unread) + " is left out",
                    "run 'raftctl why' for the reason");
        }
        return ExitCode.OK;
    }

    /// By default, the end of the longest log, and the first uncommitted entries of each log, because logs can conflict only there.
    private List<Window> windows(List<RaftLogStatus> logs) {
        int count = Objects.requireNonNullElse(limit, from == null ? DEFAULT_LIMIT : Integer.MAX_VALUE);
        long end = Math.min(logs.stream().mapToLong(RaftLogStatus::lastIndex).max().orElse(0),
                Objects.requireNonNullElse(to, Long.MAX_VALUE));
        long oldest = logs.stream().mapToLong(RaftLogStatus::firstIndex).min().orElse(1);
        long first = Math.max(oldest, Objects.requireNonNullElse(from, end - count + 1));
        List<Window> windows = new ArrayList<>(List.of(new Window(first, Math.min(end, first + count - 1))));
        if (from == null && to == null && limit == null) {
            logs.forEach(log -> windows.add(
                    new Window(Math.max(1, log.committed()), Math.min(first - 1, Math.min(log.lastIndex(), log.committed() + count)))));
        }
        return windows.stream().filter(window -> window.first <= window.last).distinct().toList();
    }

    private static MemberLog read(Cluster member, StatusResponse status, List<Window> windows) throws RequestException {
        SortedMap<Long, LogEntry> entries = new TreeMap<>();
        RaftLogStatus log = status.log();
        try {
            for (Window window : windows) {
                LogPages pages = new LogPages(member, window.first, window.last, null);
                do {
                    log = pages.page().log();
                    pages.page().entries().forEach(entry -> entries.put(entry.index(), entry));
                } while (pages.advance());
            }
        } catch (CommandException e) {
            return MemberLog.missing(status.self().id(), e.sentence());
        } catch (RequestException e) {
            if (e.is(ErrorCode.PERMISSION_DENIED) || e.kind() == RequestException.RequestFailure.INTERRUPTED) {
                throw e;
            }
            return MemberLog.missing(status.self().id(), e.problem().detail());
        }
        return new MemberLog(status.self().id(), StateName.displayName(status.raft().role()), status.raft().term(), log,
                List.copyOf(entries.values()), null);
    }
}
