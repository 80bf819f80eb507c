package dev.raftd.ctl.command.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.EtcdGateway;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Configured;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.EtcdctlJson;
import dev.raftd.why.CauseCode;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine;

@Command(name = "alarm", description = {"Lists or clears etcd's alarms, NOSPACE and CORRUPT.",
        "'raftctl status' also shows the alarms that only raftd has."})
public record AlarmCommand(Invocation invocation) implements Configured {
    @Override
    public void configure(CommandLine self) {
        self.addSubcommand("list", new ListAlarms());
        self.addSubcommand("disarm", new Disarm());
    }

    /// @param member 0 for none
    private record ActiveAlarm(BigInteger member, String alarm) {
        static ActiveAlarm of(JsonNode json) {
            return new ActiveAlarm(new BigInteger(json.path("memberID").asText("0")), json.path("alarm").asText());
        }

        /// As etcdctl prints it.
        String text() {
            return (member.signum() == 0 ? "" : "memberID:" + member + " ") + "alarm:" + alarm;
        }
    }

    private static List<ActiveAlarm> alarms(ObjectNode response) {
        return response.path("alarms").valueStream().map(ActiveAlarm::of).toList();
    }

    private int show(ObjectNode response) throws CommandException {
        if (invocation.isEtcdctlJson()) {
            return invocation.showJson(EtcdctlJson.alarms(response));
        }
        List<ActiveAlarm> alarms = alarms(response);
        return invocation.showNamed(Map.of("alarms", alarms),
                (_, out) -> alarms.forEach(alarm -> out.message(Printable.line(alarm.text()))));
    }

    @Command(name = "list", description = "Lists the active alarms. Prints nothing if there is none.")
    private final class ListAlarms implements Callable<Integer> {
        @Override
        public Integer call() throws CommandException, RequestException {
            return show(invocation.gateway().alarms());
        }
    }

    @Command(name = "disarm", description = {"Clears the active alarms, and lists them.",
            "Exits with status 1 if one remains. An alarm about a member's disk, heap or diverged store ends only with its cause."})
    private final class Disarm implements Callable<Integer> {
        @Option(names = "--force", description = "Also clear the fence that 'raftctl follow switch' has left on its source. Stop the copy for good first.")
        private boolean force;

        @Override
        public Integer call() throws CommandException, RequestException {
            EtcdGateway gateway = invocation.gateway();
            ObjectNode response = gateway.alarms();
            List<ActiveAlarm> active = alarms(response);
            if (!force) {
                refuseFence(gateway, active);
            }
            response.remove("alarms");
            for (ActiveAlarm alarm : active) {
                gateway.disarm(alarm.member.longValue(), alarm.alarm).path("alarms")
                        .forEach(cleared -> response.withArrayProperty("alarms").add(cleared));
            }
            show(response);
            List<ActiveAlarm> left = alarms(gateway.alarms());
            if (!left.isEmpty()) {
                throw new CommandException(ExitCode.REFUSED, "alarm_active", left.getFirst().text() + " is still active",
                        "remove its cause, which 'raftctl why' shows");
            }
            return ExitCode.OK;
        }

        /// A fence is a CORRUPT alarm whose id is no member's.
        private static void refuseFence(EtcdGateway gateway, List<ActiveAlarm> active) throws CommandException, RequestException {
            for (ActiveAlarm alarm : active) {
                if (alarm.alarm.equals("CORRUPT") && alarm.member.signum() != 0
                        && !gateway.members().findValuesAsText("ID").contains(alarm.member.toString())) {
                    throw new CommandException(ExitCode.REFUSED, CauseCode.SOURCE_FENCED.toString(),
                            alarm.text() + " names no member, so it is probably the fence of a switch to a copy; nothing was cleared",
                            "without the fence, two clusters could accept writes; add --force only if there is no copy, or if it is stopped for good");
                }
            }
        }
    }
}
