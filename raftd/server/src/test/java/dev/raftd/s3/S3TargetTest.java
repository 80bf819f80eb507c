package dev.raftd.s3;

import static dev.raftd.s3.S3Operation.COMPLETE_UPLOAD;
import static dev.raftd.s3.S3Operation.GET;
import static dev.raftd.s3.S3Operation.LIST;
import static dev.raftd.s3.S3Operation.PUT;
import static dev.raftd.s3.S3Operation.PUT_PART;
import static dev.raftd.s3.S3Operation.START_UPLOAD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.lifecycle.archive.s3.S3Credentials;
import dev.raftd.server.lifecycle.archive.s3.S3Proxies;
import dev.raftd.server.lifecycle.archive.s3.S3Settings;
import dev.raftd.server.lifecycle.archive.s3.S3Target;
import dev.raftd.server.lifecycle.archive.s3.S3Timing;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The S3 target against Amazon's rules, and against faults that a real server does not show on demand.
final class S3TargetTest {
    private static final int PART_BYTES = 5 << 20;
    private static final int TWO_PARTS = PART_BYTES + 1;
    private static final String FOLDER = "timelines/1f/changes";
    private static final String FILE = FOLDER + "/file";
    private static final S3Fault BUSY = S3Fault.error(503, "SlowDown");
    private static final S3Fault CONFLICT = S3Fault.error(409, "ConditionalRequestConflict");

    private final StrictS3Server s3 = new StrictS3Server();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private S3Target target = s3.target("paris");

    S3TargetTest() throws IOException {
        s3.enforce(IamPolicy.documented());
    }

    @AfterEach
    void stop() {
        threads.shutdownNow();
        target.close();
        s3.close();
    }

    private static byte[] content(int sizeBytes) {
        byte[] content = new byte[sizeBytes];
        new Random(sizeBytes).nextBytes(content);
        return content;
    }

    private boolean create(int sizeBytes) throws IOException {
        return target.create(FILE, content(sizeBytes));
    }

    private byte[] read() throws IOException {
        try (InputStream in = target.read(FILE)) {
            return in.readAllBytes();
        }
    }

    private void assertStored(int sizeBytes) throws IOException {
        assertThat(Arrays.mismatch(read(), content(sizeBytes))).isEqualTo(-1);
    }

    private List<String> list(String after) throws IOException {
        List<String> names = new ArrayList<>();
        target.list(FOLDER, after, file -> names.add(file.name()));
        return names;
    }

    private void connect(String region, String bucket, S3Credentials keys) {
        target.close();
        target = new S3Target(new S3Settings(s3.url(), region, bucket, "paris", () -> keys, List.of()), StrictS3Server.TIMING);
    }

    private void assertUnknown(String reason) {
        assertThatThrownBy(this::read).isExactlyInstanceOf(IOException.class).hasMessageContaining(reason);
        assertThatThrownBy(() -> list("")).isExactlyInstanceOf(IOException.class);
        assertThatThrownBy(() -> create(1)).isExactlyInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100, PART_BYTES, TWO_PARTS, 2 * PART_BYTES})
    @Tag("full")
    @Tag("gate")
    void documentedPolicyAllowsEveryOperationAndNoFileIsReplaced(int sizeBytes) throws IOException {
        target = s3.target("paris/a b+c/%ü=&<*~");
        assertThat(create(sizeBytes)).isTrue();
        assertThat(create(sizeBytes)).isFalse();
        assertThat(create(7)).isFalse();
        assertStored(sizeBytes);
        assertThat(list("")).containsExactly(FILE);
        target.delete(FILE);
        target.delete(FILE);
        assertThatThrownBy(this::read).isInstanceOf(NoSuchFileException.class);
        assertThat(list("")).isEmpty();
        assertThat(s3.bucket.uploadCount()).isZero();
        assertThat(s3.denied()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"IGNORED, 2", "REJECTED, 3"})
    void serverWithoutConditionalWritesReplacesFiles(StrictS3Server.IfNoneMatch treatment, int puts) throws IOException {
        s3.ifNoneMatch(treatment);
        assertThat(List.of(create(1), create(1), create(TWO_PARTS))).containsOnly(true);
        assertStored(TWO_PARTS);
        assertThat(s3.count(PUT)).isEqualTo(puts);
    }

    @Test
    void unrelatedNotImplementedDoesNotEndConditionalWrites() throws IOException {
        create(1);
        s3.failNext(PUT, S3Fault.page(501, ""), S3Fault.error(501, "NotImplemented"), S3Fault.error(501, "NotImplemented"));
        assertThatThrownBy(() -> create(2)).hasMessageContaining("status 501");
        assertThatThrownBy(() -> create(2)).hasMessageContaining("NotImplemented");
        assertThat(create(2)).isFalse();
    }

    @Test
    void onlyTheFailedPartIsSentAgain() throws IOException {
        s3.failNext(PUT_PART, S3Fault.NONE, BUSY, S3Fault.LOST_REQUEST, S3Fault.LOST_RESPONSE, S3Fault.error(400, "RequestTimeout"),
                S3Fault.error(400, "BadDigest"), S3Fault.page(502, "Bad Gateway"));
        assertThat(create(TWO_PARTS)).isTrue();
        assertStored(TWO_PARTS);
        assertThat(List.of(s3.count(START_UPLOAD), s3.count(PUT_PART))).containsExactly(1, 8);
    }

    @ParameterizedTest
    @CsvSource({"PUT, 1", "COMPLETE_UPLOAD, " + TWO_PARTS})
    void lostResponseDoesNotChangeTheOutcome(S3Operation operation, int sizeBytes) throws IOException {
        s3.failNext(operation, S3Fault.LOST_RESPONSE);
        assertThat(create(sizeBytes)).isTrue();
        s3.failNext(operation, S3Fault.LOST_RESPONSE);
        assertThat(create(sizeBytes)).isFalse();
        assertStored(sizeBytes);
    }

    @Test
    void completionIsRepeatedUntilItsBodyReportsSuccess() throws IOException {
        s3.failNext(COMPLETE_UPLOAD, S3Fault.error(200, "InternalError"), S3Fault.page(200, "  "), S3Fault.cutAfter(10));
        assertThat(create(TWO_PARTS)).isTrue();
        assertStored(TWO_PARTS);
        assertThat(s3.count(PUT_PART)).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"200, InternalError, 10", "200, InvalidPart, 1", "404, NoSuchUpload, 1", "409, ConditionalRequestConflict, 1"})
    void failedCompletionIsReportedAndAborted(int status, String code, int attempts) {
        s3.failAlways(S3Fault.error(status, code), COMPLETE_UPLOAD);
        assertThatThrownBy(() -> create(TWO_PARTS)).hasMessageContainingAll("cannot write s3://backups/paris/" + FILE, code);
        assertThat(s3.count(COMPLETE_UPLOAD)).isEqualTo(attempts);
        assertThat(s3.bucket.uploadCount()).isZero();
    }

    @Test
    void conflictEndsWithTheRealOutcome() throws IOException {
        s3.failNext(PUT, CONFLICT, BUSY);
        assertThat(create(1)).isTrue();
        s3.failNext(COMPLETE_UPLOAD, CONFLICT);
        assertThat(create(TWO_PARTS)).isFalse();
    }

    @Test
    void shortContentLeavesNothing() {
        assertThatThrownBy(() -> target.create(FILE, TWO_PARTS, InputStream.nullInputStream())).isInstanceOf(EOFException.class);
        assertThat(s3.keys()).isEmpty();
        assertThat(s3.bucket.uploadCount()).isZero();
    }

    @Test
    void downloadResumesAsLongAsItMakesProgress() throws IOException {
        create(3_000);
        s3.failNext(GET, BUSY, S3Fault.cutAfter(0), BUSY);
        s3.failAlways(S3Fault.cutAfter(100), GET);
        assertStored(3_000);
        assertThat(s3.count(GET)).isEqualTo(33);
    }

    @Test
    void downloadResumesOnAServerThatIgnoresRanges() throws IOException {
        create(3_000);
        s3.bucket.ignoresRanges = true;
        s3.failNext(GET, S3Fault.cutAfter(100), S3Fault.cutAfter(50));
        assertStored(3_000);
    }

    @Test
    void downloadRejectsAnotherRange() throws IOException {
        create(300);
        s3.failNext(GET, S3Fault.cutAfter(100), operation -> operation.call().with("Content-Range", "bytes 99-299/300"));
        assertThatThrownBy(this::read).hasMessageContaining("status 206");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void downloadNeverJoinsTwoVersions(boolean ignoresRanges) throws IOException {
        create(300);
        s3.bucket.ignoresRanges = ignoresRanges;
        s3.failNext(GET, S3Fault.cutAfter(100));
        try (InputStream in = target.read(FILE)) {
            target.delete(FILE);
            create(301);
            assertThatThrownBy(in::readAllBytes).hasMessageContaining("replaced during the download");
        }
    }

    @Test
    void downloadWithoutProgressNamesItsFile() throws IOException {
        create(300);
        s3.failAlways(S3Fault.cutAfter(0), GET);
        assertThatThrownBy(this::read).hasMessageStartingWith("cannot read s3://backups/paris/" + FILE + " at " + s3.url());
    }

    @ParameterizedTest
    @CsvSource({"404, ''", "404, <html><Code>NoSuchKey</Code></html>", "404, <Error><Code>NoSuchKey</Code>", "403, ''", "503, ''",
            "502, <Error><Code>NoSuchKey</Code></Error>", "200, ''", "200, <html/>", "200, <ListAllMyBucketsResult/>",
            "200, <ListBucketResult/>", "200, <ListBucketResult><IsTruncated>false</IsTruncated>",
            "200, <ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>",
            "200, <ListBucketResult><IsTruncated>1</IsTruncated><NextContinuationToken>a</NextContinuationToken></ListBucketResult>"})
    void doubtfulResponseMeansNeitherAbsentNorStored(int status, String body) {
        s3.failAlways(S3Fault.page(status, body));
        assertUnknown("cannot read");
    }

    @Test
    void aRejectedKmsKeyIsNamedWithItsFlag() {
        target = new S3Target(new S3Settings(s3.url(), StrictS3Server.REGION, StrictS3Server.BUCKET, "paris", () -> StrictS3Server.KEYS,
                List.of(), S3Proxies.NONE, new S3Settings.Encryption("aws:kms", "alias/typo")));
        s3.failAlways(S3Fault.error(400, "KMS.NotFoundException"));
        assertThatThrownBy(() -> create(1)).hasMessageEndingWith("--backup-s3-sse aws:kms with --backup-s3-sse-kms-key-id alias/typo");
    }

    @Test
    void anInterruptedThreadCanCloseADownload() throws IOException {
        create(1);
        try (InputStream download = target.read(FILE)) {
            assertThat(download.read()).isNotNegative();
            Thread.currentThread().interrupt();
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void missingPermissionBucketOrKeyDoesNotMeanAbsent() throws IOException {
        s3.enforce(IamPolicy.documented().only("s3:GetObject"));
        assertUnknown("s3:ListBucket");
        connect(StrictS3Server.REGION, "missing", StrictS3Server.KEYS);
        assertUnknown("the bucket does not exist");
        assertThatThrownBy(() -> target.delete(FILE)).hasMessageContaining("the bucket does not exist");
        connect(StrictS3Server.REGION, StrictS3Server.BUCKET, new S3Credentials(StrictS3Server.KEYS.accessKey(), "wrong", null));
        assertUnknown("SignatureDoesNotMatch");
    }

    @Test
    void listingVisitsEachFileOnceDespiteBrokenPages() throws IOException {
        List<String> names = IntStream.range(0, 7).mapToObj(i -> FILE + i + " +\u0001").toList();
        for (String name : names) {
            target.create(name, new byte[0]);
        }
        target.create(FOLDER + "2/other", new byte[0]);
        s3.bucket.pageKeys = 2;
        s3.failNext(LIST, S3Fault.NONE, S3Fault.cutAfter(300), BUSY);
        assertThat(list("")).isEqualTo(names);
        assertThat(list(names.get(2))).isEqualTo(names.subList(3, 7));
    }

    @Test
    void unknownRegionIsLearnedAndAWrongOneIsNamed() throws IOException {
        connect(null, StrictS3Server.BUCKET, StrictS3Server.KEYS);
        assertThat(create(1)).isTrue();
        connect(null, StrictS3Server.BUCKET, StrictS3Server.KEYS);
        s3.failNext(GET, _ -> S3Reply.error(301, "PermanentRedirect", "").with("x-amz-bucket-region", StrictS3Server.REGION));
        assertStored(1);
        assertThat(s3.count(GET)).isEqualTo(2);
        connect("us-west-2", StrictS3Server.BUCKET, StrictS3Server.KEYS);
        assertUnknown("set --backup-s3-region " + StrictS3Server.REGION);
    }

    @Test
    void redirectIsNotFollowed() {
        s3.failAlways(_ -> S3Reply.error(307, "TemporaryRedirect", "").with("Location", s3.url() + "/backups/elsewhere"));
        assertThatThrownBy(this::read).hasMessageContaining("TemporaryRedirect: rejected by the test server");
        assertThat(s3.count(GET)).isEqualTo(1);
    }

    @Test
    void callsRunInParallelAndReuseTheirConnections() throws Exception {
        create(100);
        CyclicBarrier all = new CyclicBarrier(32);
        s3.failAlways(operation -> {
            all.await();
            return operation.call();
        });
        Callable<Object> delete = () -> {
            target.delete(FILE);
            return true;
        };
        for (Callable<Object> call : List.<Callable<Object>>of(this::read, this::read, delete)) {
            for (Future<Object> result : threads.invokeAll(Collections.nCopies(32, call))) {
                result.get();
            }
        }
        assertThat(s3.connectionCount()).isEqualTo(32);
    }

    /// A call that another one cancels would report another reason, or make more than two attempts.
    @Test
    void eachStalledCallEndsByItsOwnTimeout() throws InterruptedException {
        target = new S3Target(s3.settings("paris", () -> StrictS3Server.KEYS),
                new S3Timing(Duration.ofMinutes(3), Duration.ofMillis(200), Duration.ZERO));
        s3.failAlways(S3Fault.STALL);
        for (Future<byte[]> call : threads.invokeAll(Collections.<Callable<byte[]>>nCopies(8, this::read))) {
            assertThatThrownBy(call::get).hasMessageContaining("did not answer in time");
        }
        assertThat(s3.count(GET)).isLessThanOrEqualTo(8 * 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void interruptOrCloseEndsAStalledCall(boolean closes) throws Exception {
        CountDownLatch arrived = new CountDownLatch(1);
        s3.failNext(GET, operation -> {
            arrived.countDown();
            return S3Fault.STALL.apply(operation);
        });
        Future<byte[]> stalled = threads.submit(this::read);
        arrived.await();
        if (closes) {
            target.close();
        } else {
            threads.shutdownNow();
        }
        assertThatThrownBy(stalled::get).hasCauseInstanceOf(InterruptedIOException.class);
    }
}
