package dev.raftd.server.base.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.raftd.server.base.memory.MemoryPlan.Share;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Two parts that each read the size of a share would each use all of it.
final class ShareOwnersTest {
    /// The plan computes these from the limit of their owner, or adds them to the memory of clients, so nothing may take a limit
    /// from them.
    private static final Set<Share> SIZED_BY_OWNER = EnumSet.of(Share.RUNTIME, Share.STORE, Share.REPEATED_WRITES, Share.JOURNEYS,
            Share.CONNECTIONS, Share.CALLS);

    @Test
    @Tag("full")
    @Tag("gate")
    void eachShareIsHandedOutOnce() {
        JavaClass shares = new ClassFileImporter().withImportOption(new ImportOption.DoNotIncludeTests())
                .withImportOption(file -> !file.contains("EtcdApi") && !file.contains("Test")).importPackages("dev.raftd.server")
                .get(Share.class);
        assertThat(Share.values()).allSatisfy(share -> assertThat(shares.getField(share.name()).getAccessesToSelf())
                .filteredOn(access -> !definesThePlan(access)).as("the owners of %s; borrow from the existing one", share)
                .hasSize(SIZED_BY_OWNER.contains(share) ? 0 : 1));
    }

    private static boolean definesThePlan(JavaFieldAccess access) {
        JavaClass origin = access.getOriginOwner();
        boolean isPlan = access.getOrigin().isConstructor() || access.getOrigin().getName().equals("clientBytes");
        return origin.isEquivalentTo(Share.class) || (origin.isEquivalentTo(MemoryPlan.class) && isPlan);
    }
}
