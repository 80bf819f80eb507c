package dev.raftd.it.campaign;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Runs clients while random faults are injected, and checks the guarantees. Properties set the duration and the seed.
@Tag("full")
final class CampaignIT {
    private static final long SECONDS = Long.getLong("campaign.seconds", 50);
    private static final String SEED = System.getProperty("campaign.seed", "");
    private static final long ROUND_SECONDS_MAX = 50;
    /// Time of a round outside of fault injection: start, recovery and checks.
    private static final long OVERHEAD_SECONDS = 6;
    private static final Path LOGS = Path.of(System.getProperty("top.dir"), "raftd/e2e/target/campaign");

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void clientGuaranteesHoldUnderRandomFaults() throws Exception {
        try (Workspace workspace = new Workspace()) {
            Capabilities capabilities = Capabilities.of(workspace);
            System.out.println("campaign: " + capabilities.missingFaults());
            for (Round.Plan plan : plans()) {
                System.out.println("campaign: " + plan);
                System.out.println(Round.run(workspace, capabilities, plan, LOGS.resolve("seed-" + plan.seed())));
            }
        }
    }

    /// The round of the configured seed, or as many rounds as the duration allows, with both kinds of networks in turn.
    private static List<Round.Plan> plans() {
        long rounds = Math.max(2, SECONDS / ROUND_SECONDS_MAX);
        long faultMillis = TimeUnit.SECONDS.toMillis(Math.max(5, SECONDS / rounds - OVERHEAD_SECONDS));
        if (!SEED.isEmpty()) {
            return List.of(Round.Plan.of(Long.parseLong(SEED), faultMillis));
        }
        SecureRandom random = new SecureRandom();
        List<Round.Plan> plans = new ArrayList<>();
        while (plans.size() < rounds) {
            Round.Plan plan = Round.Plan.of(random.nextInt(Integer.MAX_VALUE), faultMillis);
            if (plan.proxies() == (plans.size() % 2 == 1)) {
                plans.add(plan);
            }
        }
        return plans;
    }
}
