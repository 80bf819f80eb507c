package dev.raftd.server.protocol.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.api.Problem;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.protocol.grpc.AuthStatuses;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import dev.raftd.server.protocol.grpc.GrpcStatus.GrpcCode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Every error code with every outcome, judged by what etcd's clients conclude from the status.
final class ErrorMappingTest {
    /// The errors with HTTP's 503 that last until an operator acts.
    private static final Map<ErrorCode, GrpcStatus> LASTING = Map.of(ErrorCode.STATE_DIFFERS, EtcdErrors.CORRUPT,
            ErrorCode.CORRUPT_ALARM, EtcdErrors.CORRUPT, ErrorCode.TRANSFER_FAILED, EtcdErrors.BAD_TRANSFEREE);

    /// From a method, and from the admission before it.
    private static List<GrpcStatus> statuses(Failure failure) {
        return List.of(EtcdErrors.of(failure), AuthStatuses.of(failure));
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "STORE_FULL")
    void aWriteThatMayBeAppliedNeverLooksRejected(ErrorCode code) {
        GrpcStatus expected = switch (code) {
            case INTERNAL -> new GrpcStatus(GrpcCode.UNKNOWN, "detail");
            case SHUTTING_DOWN, MEMBER_REMOVED -> new GrpcStatus(GrpcCode.UNAVAILABLE, "etcdserver: server stopped");
            case LEADER_CHANGED ->
                new GrpcStatus(GrpcCode.UNAVAILABLE, "etcdserver: request timed out, possibly due to previous leader failure");
            default -> new GrpcStatus(GrpcCode.UNAVAILABLE, "etcdserver: request timed out");
        };
        assertThat(statuses(new Failure(code, "detail", Outcome.UNKNOWN))).containsOnly(expected);
        assertThat(statuses(new Failure(code, "detail", Outcome.APPLIED))).containsOnly(expected);
        assertThat(Problem.of(code, "detail", Outcome.UNKNOWN, "").next()).containsPattern("before you (repeat|write again)");
    }

    /// etcd also applies the write that crosses its quota, and reports this error for it.
    @Test
    void theQuotaOfACopysSourceIsReportedAsEtcdReportsIt() {
        assertThat(EtcdErrors.of(Failure.unknown(ErrorCode.STORE_FULL, "detail"))).isEqualTo(EtcdErrors.SPACE_EXCEEDED);
        assertThat(Problem.of(ErrorCode.STORE_FULL, "detail", Outcome.UNKNOWN, "").next())
                .containsPattern("before you (repeat|write again)");
    }

    @ParameterizedTest
    @EnumSource
    void exactlyThePassingStatesInviteARetry(ErrorCode code) {
        Failure failure = Failure.notApplied(code, "detail");
        if (LASTING.containsKey(code)) {
            assertThat(EtcdErrors.of(failure)).isEqualTo(LASTING.get(code));
        } else if (List.of(408, 429, 503, 504).contains(code.httpStatus()) || code == ErrorCode.MEMBER_REMOVED) {
            assertThat(statuses(failure)).allMatch(ErrorMappingTest::invitesRetry).doesNotContain(EtcdErrors.NO_LEADER);
        } else {
            assertThat(invitesRetry(EtcdErrors.of(failure))).isFalse();
        }
        assertThat(statuses(Failure.notApplied(code, Failure.Rule.TRANSIENT, "detail"))).allMatch(ErrorMappingTest::invitesRetry);
    }

    private static boolean invitesRetry(GrpcStatus status) {
        return status.code() == GrpcCode.UNAVAILABLE || status.equals(GrpcStatus.TOO_MANY_REQUESTS);
    }

    @ParameterizedTest
    @EnumSource
    void theAdmissionBlamesTheCallerOnlyForItsIdentity(ErrorCode code) {
        assertThat(AuthStatuses.isRefusal(AuthStatuses.of(Failure.notApplied(code, "detail"))))
                .isEqualTo(code == ErrorCode.PERMISSION_DENIED || code == ErrorCode.UNAUTHENTICATED);
    }

    @Test
    void aWriteThatIsUnderWayAtARemovalIsNoClientError() {
        assertThat(Problem.of(ErrorCode.MEMBER_REMOVED, "", Outcome.UNKNOWN, "").status()).isEqualTo(503);
        assertThat(Problem.of(ErrorCode.MEMBER_REMOVED, "", Outcome.NOT_APPLIED, "").status()).isEqualTo(410);
    }
}
