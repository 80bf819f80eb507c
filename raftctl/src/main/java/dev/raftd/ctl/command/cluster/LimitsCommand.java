package dev.raftd.ctl.command.cluster;

import dev.raftd.api.ByteSizes;
import dev.raftd.api.Bytes;
import dev.raftd.api.Limit;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.LimitClient;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Configured;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.LimitView;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine;

@Command(name = "limit", description = {"Lists limits on clients and prefixes. Subcommands set and remove them.",
        "Limits never block lease renewals or administration."}, synopsisSubcommandLabel = "[COMMAND]")
public final class LimitsCommand implements Callable<Integer>, Configured {
    private final Invocation invocation;

    public LimitsCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void configure(CommandLine self) {
        self.addSubcommand("set", new SetOne(invocation));
        self.addSubcommand("remove", new RemoveOne(invocation));
        self.addSubcommand("list", new ListAll(invocation));
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        return invocation.show(new LimitClient(invocation.cluster()).list(), LimitView::all);
    }

    private static void requireValid(@Nullable String fault, String command) throws CommandException {
        if (fault != null) {
            throw CommandException.usage("usage", fault, "see 'raftctl limit " + command + " --help'");
        }
    }

    private static final class Selector {
        @Option(names = "--client", paramLabel = "NAME", description = "User, certificate name or address, as 'raftctl clients' shows it.")
        private @Nullable String client;

        @Option(names = "--agent", paramLabel = "TEXT", description = "Only the client's requests whose user agent starts with this text.")
        private @Nullable String agent;

        @Option(names = "--prefix", paramLabel = "PREFIX", description = "Keys that start with this prefix, for all clients together.")
        private @Nullable String prefix;

        Limit limit() {
            return new Limit(client, agent, prefix == null ? null : Bytes.utf8(prefix), null, null, null, null);
        }
    }

    /// A number without a unit is in bytes.
    static final class ByteCountConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            try {
                return ByteSizes.parse(text.matches("\\d+") ? text + "B" : text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    @Command(name = "list", description = "Lists limits on clients and prefixes.")
    private record ListAll(Invocation invocation) implements Callable<Integer> {
        @Override
        public Integer call() throws CommandException, RequestException {
            return new LimitsCommand(invocation).call();
        }
    }

    @Command(name = "set", description = {"Limits a client or a prefix, and lists all limits.",
            "Numbers that are not given keep their value; 0 allows nothing."})
    private static final class SetOne implements Callable<Integer> {
        private final Invocation invocation;

        @Mixin
        private Selector selector = new Selector();

        @Option(names = "--rate", paramLabel = "N", description = "Requests per second on each member.")
        private @Nullable Long rate;

        @Option(names = "--watches", paramLabel = "N", description = "Open watches on each member. Ends the watches above this number.")
        private @Nullable Long watches;

        @Option(names = "--bytes", paramLabel = "SIZE", converter = ByteCountConverter.class, description = "Size of a prefix's keys, "
                + "or the data that a client may add per hour through each member, such as 64MiB.")
        private @Nullable Long bytes;

        SetOne(Invocation invocation) {
            this.invocation = invocation;
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            Limit limit = selector.limit().allowing(rate, watches, bytes);
            requireValid(limit.fault(), "set");
            return invocation.show(new LimitClient(invocation.cluster()).set(limit), LimitView::all);
        }
    }

    @Command(name = "remove", description = "Removes the limit on a client or a prefix, and lists the others.")
    private static final class RemoveOne implements Callable<Integer> {
        private final Invocation invocation;

        @Mixin
        private Selector selector = new Selector();

        RemoveOne(Invocation invocation) {
            this.invocation = invocation;
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            Limit limit = selector.limit();
            requireValid(limit.selectorFault(), "remove");
            return invocation.show(new LimitClient(invocation.cluster()).remove(limit), LimitView::all);
        }
    }
}
