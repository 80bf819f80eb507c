package dev.raftd.ctl.kv;

import dev.raftd.MemberIds;
import dev.raftd.api.ChangeAuthors;
import dev.raftd.api.ChangeAuthors.ChangeAuthor;
import dev.raftd.api.PastChange;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.ChangeSelection;
import dev.raftd.ctl.client.service.DiagnosisClient;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.AuthoredChange;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Gatherers;

/// Asks the members who made the changes of a page. The changes are useful without their authors, so a failure is only a warning.
public final class AuthorLookup {
    /// Keeps the request line short enough.
    private static final int REVISIONS_MAX = 400;

    private final Invocation invocation;
    private final ChangeSelection selection;
    private final Set<Long> silent = new LinkedHashSet<>();
    private boolean hasFailed;

    public AuthorLookup(Invocation invocation, ChangeSelection selection) {
        this.invocation = invocation;
        this.selection = selection;
    }

    private interface AuthorsRequest {
        ChangeAuthors send() throws CommandException, RequestException;
    }

    public List<AuthoredChange> of(List<PastChange> page) throws CommandException, RequestException {
        Map<Long, ChangeAuthor> authors = new HashMap<>();
        for (List<Long> revisions : page.stream().map(change -> change.kv().modRevision()).distinct()
                .gather(Gatherers.windowFixed(REVISIONS_MAX)).toList()) {
            ask(() -> invocation.cluster().send(selection.authors(revisions, silent)), authors);
        }
        return joined(page, authors);
    }

    /// For the only page of a member of 0.6.0, which cannot select revisions.
    public List<AuthoredChange> ofNewest(List<PastChange> page) throws CommandException, RequestException {
        Map<Long, ChangeAuthor> authors = new HashMap<>();
        ask(() -> new DiagnosisClient(invocation.cluster()).authors(selection.key()), authors);
        return joined(page, authors);
    }

    private static List<AuthoredChange> joined(List<PastChange> page, Map<Long, ChangeAuthor> authors) {
        return page.stream().map(change -> AuthoredChange.of(change, authors.get(change.kv().modRevision()))).toList();
    }

    private void ask(AuthorsRequest request, Map<Long, ChangeAuthor> authors) throws CommandException, RequestException {
        if (hasFailed) {
            return;
        }
        try {
            ChangeAuthors found = request.send();
            found.changes().forEach(author -> authors.putIfAbsent(author.revision(), author));
            if (silent.addAll(found.missing())) {
                warn(MemberIds.members(found.missing()) + " did not answer, so some authors may be missing");
            }
        } catch (RequestException e) {
            if (e.kind() == RequestException.RequestFailure.INTERRUPTED) {
                throw e;
            }
            hasFailed = true;
            warn("the authors are missing: " + e.problem().code() + ": " + e.problem().detail());
        }
    }

    private void warn(String text) {
        // with JSON output, programs expect only JSON errors on standard error
        if (!invocation.isJson()) {
            invocation.session().err().message(Printable.line("raftctl: " + text));
        }
    }
}
