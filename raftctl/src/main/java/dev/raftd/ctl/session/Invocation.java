package dev.raftd.ctl.session;

import dev.raftd.api.Member;
import dev.raftd.api.Problem;
import dev.raftd.ctl.client.ClientSecurity;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.Login;
import dev.raftd.ctl.client.TlsException;
import dev.raftd.ctl.client.TlsFiles;
import dev.raftd.ctl.client.service.EtcdGateway;
import dev.raftd.ctl.client.service.MemberNames;
import dev.raftd.ctl.dev.DevFaults;
import dev.raftd.ctl.output.Format;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.ProblemOutput;
import dev.raftd.ctl.output.StandardOutput;
import dev.raftd.ctl.session.Session.SessionDefaults;
import dev.raftd.ctl.shell.ShellState;
import dev.raftd.ctl.view.ValueText;
import dev.raftd.text.TextInput;
import dev.raftd.why.ClusterEvidence;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Context of one command line: the session, and this line's global options, which override the session's defaults.
public final class Invocation {
    /// An error should not wait long for the members' names.
    private static final Duration NAMES_TIMEOUT = Duration.ofSeconds(2);

    private final Session session;
    private final GlobalOptions options;
    private final @Nullable TextInput following;
    private @Nullable SessionDefaults settings;

    public Invocation(Session session, GlobalOptions options, @Nullable TextInput following) {
        this.following = following;
        this.session = session;
        this.options = options;
    }

    public Session session() {
        return session;
    }

    /// The lines after this command in a script or in pasted text; null outside a shell.
    public @Nullable TextInput following() {
        return following;
    }

    public LineOutput out() {
        return session.out();
    }

    public Format format() {
        Format given = options.format != null ? options.format : options.etcdctlFormat;
        return given != null ? given : session.settings().format();
    }

    public boolean isJson() {
        return format() != Format.TABLE;
    }

    public boolean isEtcdctlJson() {
        return format() == Format.ETCDCTL_JSON;
    }

    /// Values as they are. A terminal must not get their control characters, even if the input is no terminal.
    public ValueText literalValues() {
        return session.isTerminal() || StandardOutput.isTerminal() ? ValueText.LITERAL : ValueText.EXACT;
    }

    private Duration timeout() {
        return options.timeout != null ? options.timeout : session.settings().timeout();
    }

    /// The first call reads the TLS files, and may prompt for a password.
    public SessionDefaults settings() throws CommandException {
        if (settings == null) {
            ClientSecurity inherited = session.settings().security();
            ClientVariables variables = new ClientVariables(session.environment(),
                    options.endpoints != null || !session.settings().endpoints().isEmpty());
            TlsFiles tls = options.security.tls(variables, inherited);
            List<Endpoint> endpoints = endpoints(variables, !tls.options().isEmpty());
            if (endpoints.stream().anyMatch(Endpoint::isSecure)) {
                check(tls);
            }
            Login login = options.security.login(session, variables, inherited);
            // the same object lets a shell keep its connections
            boolean isSame = inherited != null && inherited.tls() == tls && inherited.login() == login && options.endpoints == null;
            settings = new SessionDefaults(endpoints, format(), timeout(), isSame ? inherited : new ClientSecurity(tls, login, endpoints));
        }
        return settings;
    }

    /// The settings for a cluster that raftctl has started. They ignore the environment, which describes another cluster.
    public SessionDefaults settings(ClientSecurity own) throws CommandException {
        ClientVariables none = new ClientVariables(Map.of(), true);
        return new SessionDefaults(own.endpoints(), format(), timeout(),
                new ClientSecurity(options.security.tls(none, own), options.security.login(session, none, own), own.endpoints()));
    }

    private static void check(TlsFiles tls) throws CommandException {
        try {
            tls.check();
        } catch (TlsException e) {
            throw e.source() == TlsException.Source.UNREADABLE_FILE
                    ? new CommandException(ExitCode.IO_ERROR, "io", e.reason(), e.next())
                    : new CommandException(ExitCode.DAMAGED, "invalid_file", e.reason(), e.next());
        }
    }

    public Cluster cluster() throws CommandException {
        Cluster all = session.cluster(settings());
        return chosenEndpoint().map(all::startingAt).orElse(all);
    }

    /// Like [#cluster], but after `connect` without failover, for the commands that are about one member.
    public Cluster member() throws CommandException {
        Cluster all = session.cluster(settings());
        return chosenEndpoint().map(endpoint -> all.with(List.of(endpoint), all.timeout())).orElse(all);
    }

    /// Null unless this line is for the cluster of `raftctl dev`.
    public @Nullable DevFaults faults() {
        return options.endpoints == null ? session.faults() : null;
    }

    private Optional<Endpoint> chosenEndpoint() {
        return Optional.ofNullable(options.endpoints == null ? session.connection() : null).map(ShellState.Connection::endpoint);
    }

    /// On a terminal, an output that shows members by their names.
    public LineOutput named(LineOutput to) throws CommandException {
        return named(to, MemberNames.onDemand(cluster()));
    }

    /// Standard error, with names on a screen. A command that has failed before it chose a cluster must not contact one.
    public LineOutput namedErr() {
        LineOutput err = session.err();
        if (settings == null || !err.isScreen()) {
            return err;
        }
        Cluster all = session.cluster(settings);
        return named(err, MemberNames.onDemand(all.with(all.endpoints(), NAMES_TIMEOUT).hedgingWithin(NAMES_TIMEOUT.dividedBy(2))));
    }

    private LineOutput named(LineOutput to, UnaryOperator<String> names) {
        return session.isTerminal() && !isJson() ? to.withNames(names) : to;
    }

    /// Like [#show], with the members' names on a terminal.
    public <T> int showNamed(T record, BiConsumer<T, LineOutput> table) throws CommandException {
        return show(record, table, named(out()));
    }

    /// Needs no further request, which could wait for a silent member.
    public <T> int showNamed(T record, ClusterEvidence survey, BiConsumer<T, LineOutput> table) {
        return showNamed(record, survey.evidence().stream().flatMap(e -> e.members().stream()).toList(), table);
    }

    public <T> int showNamed(T record, List<Member> members, BiConsumer<T, LineOutput> table) {
        return show(record, table, named(out(), new MemberNames(members)));
    }

    public EtcdGateway gateway() throws CommandException {
        return new EtcdGateway(cluster());
    }

    /// @return [ExitCode#OK]
    public int showJson(Object value) {
        out().json(value);
        return ExitCode.OK;
    }

    /// Reports a problem that does not end the command.
    public void warn(Problem problem) {
        ProblemOutput.print(problem, isJson(), session.err());
    }

    /// Prints a record in the selected output format.
    ///
    /// @return [ExitCode#OK]
    public <T> int show(T record, BiConsumer<T, LineOutput> table) {
        return show(record, table, out());
    }

    /// Prints the summary of a file that was written: to standard error if the file went to standard output.
    public <T> int showSaved(Path file, T record, BiConsumer<T, LineOutput> table) {
        return show(record, table, FileArgument.isOutput(file) ? session.err() : out());
    }

    private <T> int show(T record, BiConsumer<T, LineOutput> table, LineOutput to) {
        if (isJson()) {
            to.json(record);
        } else {
            table.accept(record, to);
        }
        return ExitCode.OK;
    }

    /// @param secure whether an endpoint without a scheme uses TLS
    private List<Endpoint> endpoints(ClientVariables variables, boolean secure) throws CommandException {
        if (options.endpoints != null) {
            return Endpoint.list(options.endpoints.text(), secure);
        }
        return session.settings().endpoints().isEmpty() ? variables.endpoints(secure) : session.settings().endpoints();
    }
}
