package dev.raftd.server.store.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import org.junit.jupiter.api.Test;

final class MemberContextTest {
    @Test
    void theReplacedMemberCanHaveAnyUnsignedId() {
        for (long id : new long[]{1, Long.MAX_VALUE, Long.MIN_VALUE, -1}) {
            MemberContext context = new MemberContext("http://4", PlannedRole.replaces(id));
            assertThat(MemberContext.decode(context.encode())).isEqualTo(context);
        }
    }

    @Test
    void anIdAbove64BitsIsIgnored() {
        assertThat(MemberContext.decode(Bytes.utf8("http://4 replaces 18446744073709551616").array()).plannedRole())
                .isEqualTo(PlannedRole.STAYS);
    }
}
