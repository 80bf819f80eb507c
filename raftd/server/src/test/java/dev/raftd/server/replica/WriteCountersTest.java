package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.insight.inspect.Counters;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.Write;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WriteCountersTest {
    /// As in etcd, a delete counts once, however many keys it finds.
    @Test
    void everyMemberCountsPutAndDeleteOperations() {
        TestCluster cluster = TestCluster.of(3, 2);
        for (String key : List.of("a", "b", "c")) {
            cluster.put(1, key, "1");
        }
        Operation delete = new Operation.Delete(KeyRange.prefix(Bytes.EMPTY), false);
        Write twice = new Write(List.of(), List.of(delete, delete), List.of(delete));
        cluster.ask((Reply<CommandResult> reply) -> cluster.replica(1).requests().write(twice, null, reply));
        cluster.converge();
        for (long id = 1; id <= 3; id++) {
            Counters counters = cluster.replica(id).instruments().counters();
            assertThat(counters.puts.sum()).isEqualTo(3);
            assertThat(counters.deletes.sum()).isEqualTo(2);
        }
    }
}
