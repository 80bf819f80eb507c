package dev.raftd.ctl.command.coordination;

import dev.raftd.api.LeaseResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.LeaseClient;
import dev.raftd.ctl.client.service.LeaseKeepAlive;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Configured;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.LeaseArgument;
import dev.raftd.ctl.shell.Interrupts.Registration;
import dev.raftd.ctl.view.EtcdctlJson;
import dev.raftd.ctl.view.LeaseView;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine;

@Command(name = "lease", description = {"Lists leases. Subcommands: grant, keep-alive, ttl, revoke and list.",
        "Keys written with 'put --lease' are deleted when the lease ends."}, synopsisSubcommandLabel = "[COMMAND]")
public final class LeaseCommand implements Callable<Integer>, Configured {
    private final Invocation invocation;

    public LeaseCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void configure(CommandLine self) {
        self.addSubcommand("grant", new Grant(invocation));
        self.addSubcommand("keep-alive", new KeepAlive(invocation), "keepalive", "renew");
        self.addSubcommand("ttl", new Ttl(invocation), "timetolive", "inspect");
        self.addSubcommand("revoke", new Revoke(invocation));
        self.addSubcommand("list", new ListLeases(invocation));
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        if (invocation.isEtcdctlJson()) {
            return invocation.showJson(EtcdctlJson.leases(invocation.gateway().leases()));
        }
        return invocation.show(new LeaseClient(invocation.cluster()).list(), LeaseView::all);
    }

    @Command(name = "list", description = "Lists leases.")
    private record ListLeases(Invocation invocation) implements Callable<Integer> {
        @Override
        public Integer call() throws CommandException, RequestException {
            return new LeaseCommand(invocation).call();
        }
    }

    @Command(name = "grant", description = "Grants a lease and prints its id.")
    private static final class Grant implements Callable<Integer> {
        private final Invocation invocation;

        @Parameters(index = "0", paramLabel = "SECONDS", description = "TTL: time after which the lease expires if it is not renewed.")
        private long seconds;

        Grant(Invocation invocation) {
            this.invocation = invocation;
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            if (seconds < 1) {
                throw CommandException.usage("usage", "SECONDS must be 1 or more", "see 'raftctl lease grant --help'");
            }
            if (invocation.isEtcdctlJson()) {
                return invocation.showJson(EtcdctlJson.grantedLease(invocation.gateway().grantLease(seconds)));
            }
            return invocation.show(new LeaseClient(invocation.cluster()).grant(seconds), LeaseView::granted);
        }
    }

    @Command(name = "ttl", description = "Prints a lease's remaining time and attached keys.")
    private static final class Ttl implements Callable<Integer> {
        private final Invocation invocation;

        @Parameters(index = "0", paramLabel = "ID", description = "Id of the lease.")
        private String id = "";

        @Option(names = "--keys", description = "Include the keys with -w json; the other formats always show them.")
        private boolean keys;

        Ttl(Invocation invocation) {
            this.invocation = invocation;
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            if (invocation.isEtcdctlJson()) {
                return invocation.showJson(EtcdctlJson.lease(invocation.gateway().lease(LeaseArgument.id(id), keys)));
            }
            return invocation.show(new LeaseClient(invocation.cluster()).get(id), LeaseView::one);
        }
    }

    @Command(name = "revoke", description = "Revokes a lease and deletes its keys.")
    private static final class Revoke implements Callable<Integer> {
        private final Invocation invocation;

        @Parameters(index = "0", paramLabel = "ID", description = "Id of the lease.")
        private String id = "";

        Revoke(Invocation invocation) {
            this.invocation = invocation;
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            return invocation.show(new LeaseClient(invocation.cluster()).revoke(id), (answer, out) -> out.line("lease " + id + " revoked"));
        }
    }

    @Command(name = "keep-alive", description = "Renews a lease periodically until Ctrl-C.")
    private static final class KeepAlive implements Callable<Integer> {
        private final Invocation invocation;

        @Parameters(index = "0", paramLabel = "ID", description = "Id of the lease.")
        private String id = "";

        @Option(names = "--once", description = "Renew the lease once and exit.")
        private boolean once;

        KeepAlive(Invocation invocation) {
            this.invocation = invocation;
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            Cluster cluster = invocation.cluster();
            if (once) {
                return invocation.show(new LeaseClient(cluster).keepAlive(id), LeaseView::renewed);
            }
            CountDownLatch end = new CountDownLatch(1);
            try (LeaseKeepAlive lease = LeaseKeepAlive.of(cluster, id, new Renewals(invocation, end));
                    Registration _ = invocation.session().interrupts().on(end::countDown)) {
                end.await();
                if (lease.isLost()) {
                    throw new CommandException(ExitCode.LOST, "lease_lost",
                            "lease " + id + " expired, was revoked, or could not be renewed in time",
                            "grant a new lease, and put its keys again");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return ExitCode.OK;
        }

        private record Renewals(Invocation invocation, CountDownLatch end) implements LeaseKeepAlive.Listener {
            @Override
            public void renewed(LeaseResponse lease, long safeUntilNanos) {
                invocation.show(lease, LeaseView::renewed);
            }

            @Override
            public void lost(boolean isGone) {
                end.countDown();
            }
        }
    }
}
