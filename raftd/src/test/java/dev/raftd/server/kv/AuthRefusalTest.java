package dev.raftd.server.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.OlderSentences;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AuthRefusalTest {
    @Test
    @SuppressWarnings("deprecation") // deprecated only for other programs
    void theFieldsHaveTheFactsThatEarlierClientsReadInTheMessage() {
        Bytes key = Bytes.utf8("k");
        Bytes unprintable = Bytes.utf8("a\nb");
        List<Requirement> needs = List.of(Requirement.ROOT, new Requirement.LeaseKeys(KeyPermission.Type.WRITE, 7),
                Requirement.read(KeyRange.of(key)), Requirement.write(KeyRange.from(key)), Requirement.read(KeyRange.ALL),
                Requirement.read(new KeyRange(key, Bytes.utf8("m"))), Requirement.read(KeyRange.of(unprintable)),
                Requirement.read(new KeyRange(key, unprintable)), Requirement.read(KeyRange.of(Bytes.utf8("k".repeat(5_000)))));
        for (String user : List.of("app", "a\"b")) {
            for (Requirement need : needs) {
                AuthRefusal refusal = new AuthRefusal(AuthRefusal.Reason.PERMISSION_DENIED, user, need);
                assertThat(refusal.denial()).as(refusal.message()).isEqualTo(OlderSentences.denial(refusal.message()));
            }
        }
        assertThat(new AuthRefusal(AuthRefusal.Reason.USER_NOT_FOUND, "app", Requirement.IDENTITY).denial().unknownUser()).isTrue();
    }
}
