package dev.raftd.server.start.startup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.start.settings.MemberConfig;

/// Runs a start up to the first step that needs a socket.
public final class DirectoryChecks {
    private DirectoryChecks() {}

    /// Returns the configuration with the member's id, or throws the reason for a refusal.
    public static MemberConfig pass(RealHost host) throws Exception {
        StartRun run = new StartRun(host.settings(), host, null);
        MemberConfig config = host.config;
        for (StartPlan plan = new StartPlan.ReadDirectory(); !(plan instanceof StartPlan.CheckPorts); plan = run.carryOut(plan)) {
            assertThat(plan).isNotInstanceOf(StartPlan.AskMembers.class);
            if (plan instanceof StartPlan.Refuse refusal) {
                throw refusal.reason();
            } else if (plan instanceof StartPlan.TakeId taken) {
                config = config.with(taken.cluster());
            }
        }
        return config;
    }
}
