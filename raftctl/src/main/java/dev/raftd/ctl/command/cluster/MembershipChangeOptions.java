package dev.raftd.ctl.command.cluster;

import dev.raftd.api.ChangePreview.ConfigStage;
import dev.raftd.api.ChangePreview;
import dev.raftd.api.MembersResponse;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.MemberClient;
import dev.raftd.ctl.client.service.MembershipChange;
import dev.raftd.ctl.membership.NewMember;
import dev.raftd.ctl.membership.StartAdvice;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.ProgressLine;
import dev.raftd.ctl.session.Session;
import dev.raftd.ctl.view.ChangeView;
import dev.raftd.ctl.view.MembersView;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Options shared by all commands that change the membership.
final class MembershipChangeOptions {
    @Option(names = "--dry-run", description = "Show the effect of the change without making it: the configurations, their quorums, and how many "
            + "failures they survive. Exits with status 1 if the cluster would reject the change.")
    private boolean dryRun;

    @Option(names = "--force", description = "Override the check that protects the quorum. On a terminal, show the risk and ask for confirmation "
            + "first.")
    private boolean force;

    @Option(names = {"-y", "--yes"}, description = "Do not ask for confirmation.")
    private boolean yes;

    int run(Invocation invocation, MembershipChange change) throws CommandException, RequestException {
        return run(invocation, change, null);
    }

    /// @param added the member that the operator must start afterwards; null for none
    int run(Invocation invocation, MembershipChange change, @Nullable NewMember added) throws CommandException, RequestException {
        if (dryRun) {
            ChangePreview p = new MemberClient(invocation.cluster()).preview(change);
            boolean isAccepted = p.refusal() == null || p.forceable() && force;
            show(invocation, isAccepted ? added : null, p.note(), note -> invocation
                    .showNamed(new ChangePreview(p.change(), p.stages(), p.refusal(), p.forceable(), p.risk(), note), ChangeView::print));
            return isAccepted ? ExitCode.OK : ExitCode.REFUSED;
        }
        if (force) {
            confirmForcedChange(invocation, change);
        }
        MembersResponse members;
        try (ProgressLine _ = ProgressLine.during(invocation, "changing the members")) {
            members = new MemberClient(invocation.cluster()).change(change, force);
        }
        show(invocation, added, members.note(), note -> invocation.showNamed(members.withNote(note), MembersView::changed));
        return ExitCode.OK;
    }

    private interface Result {
        void show(@Nullable String note) throws CommandException;
    }

    private void show(Invocation invocation, @Nullable NewMember added, @Nullable String note, Result result)
            throws CommandException {
        if (added == null) {
            result.show(note);
            return;
        }
        StartAdvice advice = StartAdvice.of(invocation, added);
        result.show(advice.note(note));
        if (!dryRun || advice.command() != null) {
            advice.printRest();
        }
    }

    /// Asks for confirmation if the cluster can survive a failure now but could not after the change.
    void confirmLostFaultTolerance(Invocation invocation, MembershipChange change) throws CommandException, RequestException {
        if (dryRun || force || yes) {
            return;
        }
        ChangePreview preview = new MemberClient(invocation.cluster()).preview(change);
        ConfigStage before = preview.stages().getFirst();
        ConfigStage after = preview.stages().getLast();
        if (preview.refusal() != null || before.survives() == 0 || after.survives() > 0) {
            return;
        }
        String risk = preview.change() + ": the remaining " + after.voters().size() + " voters would not survive a failure; the current "
                + before.voters().size() + " survive " + before.survives();
        Session session = invocation.session();
        if (!session.isTerminal()) {
            throw new CommandException(ExitCode.REFUSED, "not_confirmed", risk, "nothing was changed; use --yes to do it anyway");
        }
        invocation.named(session.err()).message(Printable.line(risk));
        if (!session.confirm("Remove the member?")) {
            throw notConfirmed();
        }
    }

    private static CommandException notConfirmed() {
        return new CommandException(ExitCode.REFUSED, "not_confirmed", "nothing was changed", "answer y, or use --yes");
    }

    private void confirmForcedChange(Invocation invocation, MembershipChange change) throws CommandException, RequestException {
        ChangePreview preview = new MemberClient(invocation.cluster()).preview(change);
        if (preview.refusal() == null || !preview.forceable()) {
            return;
        }
        Session session = invocation.session();
        LineOutput err = invocation.named(session.err());
        err.message(Printable.line("forced: " + preview.change() + ": " + preview.refusal()));
        err.message(Printable.line("risk: " + preview.risk()));
        if (session.isTerminal() && !yes && !session.confirm("Continue anyway?")) {
            throw notConfirmed();
        }
    }
}
