package dev.raftd.server.protocol.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.base.memory.Budget;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

final class GrpcMessageReaderTest {
    @Test
    void closingReturnsTheMemoryOfAnIncompleteMessage() throws GrpcException {
        Budget permits = new Budget(100);
        GrpcMessageReader reader = new GrpcMessageReader(100, permits);
        byte[] threeOfNineBytes = {0, 0, 0, 0, 9, 'a', 'b', 'c'};
        assertThat(reader.read(Unpooled.wrappedBuffer(threeOfNineBytes))).isNull();
        assertThat(permits.max() - permits.used()).isEqualTo(97);
        reader.close();
        assertThat(permits.max() - permits.used()).isEqualTo(100);
    }
}
