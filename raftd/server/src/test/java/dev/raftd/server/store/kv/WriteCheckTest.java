package dev.raftd.server.store.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.kv.WriteCheck.Fault;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class WriteCheckTest {
    private static final Bytes KEY = Bytes.utf8("a");
    private static final Operation PUT = new Operation.Put(KEY, Bytes.utf8("1"));
    private static final Operation DELETE = new Operation.Delete(KeyRange.of(KEY), false);

    private static Write branches(List<Operation> then, List<Operation> otherwise) {
        return new Write(List.of(), then, otherwise);
    }

    private static @Nullable Fault check(Operation... operations) {
        return WriteCheck.of(branches(List.of(operations), List.of()), 128);
    }

    @Test
    void aPutConflictsWithAChangeOfItsKeyInEitherBranchOfANestedWrite() {
        for (Operation change : List.of(PUT, DELETE)) {
            assertThat(check(branches(List.of(change), List.of()), PUT)).isEqualTo(Fault.DUPLICATE_KEY);
            assertThat(check(branches(List.of(), List.of(change)), PUT)).isEqualTo(Fault.DUPLICATE_KEY);
        }
    }

    @Test
    void mutuallyExclusiveBranchesMayChangeTheSameKey() {
        assertThat(check(branches(List.of(PUT), List.of(PUT)))).isNull();
        assertThat(check(branches(List.of(DELETE), List.of(PUT)))).isNull();
    }

    @Test
    void aPutCannotKeepTheValueOfAKeyThatAnEarlierOperationMayHaveDeleted() {
        Operation keep = new Operation.Put(KEY, null, 0L, false);
        Operation deleteAll = new Operation.Delete(KeyRange.ALL, false);
        assertThat(check(branches(List.of(), List.of(deleteAll)), branches(List.of(keep), List.of()))).isEqualTo(Fault.DUPLICATE_KEY);
        assertThat(check(branches(List.of(deleteAll), List.of(keep)))).isNull();
        assertThat(check(keep, deleteAll)).isNull();
    }

    @Test
    void nestedWritesDoNotMultiplyEarlierDeletes() {
        List<Operation> operations = new ArrayList<>(List.of(DELETE));
        operations.addAll(Collections.nCopies(100, branches(List.of(), List.of())));
        assertThat(check(operations.toArray(Operation[]::new))).isNull();
    }

    @Test
    @Timeout(20)
    @Tag("full")
    @Tag("soak-deadlines")
    void putsAreNotComparedWithEveryDelete() {
        List<Operation> operations = new ArrayList<>();
        for (int i = 0; i < 60_000; i++) {
            operations.add(new Operation.Delete(KeyRange.of(Bytes.utf8("d" + i)), false));
            operations.add(new Operation.Put(Bytes.utf8("p" + i), null, 0L, false));
        }
        assertThat(WriteCheck.of(branches(operations, List.of()), operations.size())).isNull();
    }

    @Test
    void nestingDoesNotAllowMoreRangeScansThanAFlatWrite() {
        List<Operation> ranges = Collections.nCopies(64, RangeQuery.of(KeyRange.ALL));
        Write nested = branches(ranges, ranges);
        assertThat(check(nested, nested, nested)).isNull();
        assertThat(check(nested, nested, nested, ranges.getFirst())).isEqualTo(Fault.TOO_MANY_RANGES);
    }

    @Test
    void nestingAllowsAnyNumberOfScansOfDifferentKeys() {
        Operation[] nested = new Operation[60];
        for (int i = 0; i < nested.length; i++) {
            List<Operation> ranges = new ArrayList<>();
            for (int j = 0; j < 60; j++) {
                ranges.add(RangeQuery.of(KeyRange.prefix(Bytes.utf8(i + "/" + j + "/"))));
            }
            ranges.add(RangeQuery.of(KeyRange.ALL));
            nested[i] = branches(ranges, List.of());
        }
        assertThat(check(nested)).isNull();
    }
}
