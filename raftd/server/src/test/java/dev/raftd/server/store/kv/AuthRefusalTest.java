package dev.raftd.server.store.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.Problem.Denial;
import dev.raftd.api.Problem.DeniedKeys;
import org.junit.jupiter.api.Test;

final class AuthRefusalTest {
    private static final Bytes KEY = Bytes.utf8("k");

    private static Denial denial(String user, Requirement need) {
        return new AuthRefusal(AuthRefusal.Reason.PERMISSION_DENIED, user, need).denial();
    }

    private static DeniedKeys keys(Requirement need) {
        return denial("app", need).keys();
    }

    @Test
    void aDenialNamesWhatTheUserLacks() {
        assertThat(denial("app", Requirement.ROOT)).isEqualTo(new Denial("app", false, true, null));
        assertThat(keys(Requirement.read(KeyRange.of(KEY)))).isEqualTo(new DeniedKeys("read", "k", null));
        assertThat(keys(Requirement.write(KeyRange.from(KEY)))).isEqualTo(new DeniedKeys("write", "k", ""));
        assertThat(keys(Requirement.read(KeyRange.ALL))).isEqualTo(new DeniedKeys("read", "", ""));
        assertThat(keys(Requirement.read(new KeyRange(KEY, Bytes.utf8("m"))))).isEqualTo(new DeniedKeys("read", "k", "m"));
        assertThat(new AuthRefusal(AuthRefusal.Reason.USER_NOT_FOUND, "app", Requirement.IDENTITY).denial().unknownUser()).isTrue();
    }

    @Test
    void aDenialLeavesOutWhatACommandCannotName() {
        Bytes unprintable = Bytes.utf8("a\nb");
        assertThat(denial("a\"b", Requirement.ROOT).user()).isNull();
        assertThat(keys(new Requirement.LeaseKeys(KeyPermission.Type.WRITE, 7))).isNull();
        assertThat(keys(Requirement.read(KeyRange.of(unprintable)))).isNull();
        assertThat(keys(Requirement.read(new KeyRange(KEY, unprintable)))).isNull();
        assertThat(keys(Requirement.read(KeyRange.of(Bytes.utf8("k".repeat(5_000)))))).isNull();
    }
}
