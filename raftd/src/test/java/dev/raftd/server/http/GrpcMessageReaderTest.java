package dev.raftd.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

final class GrpcMessageReaderTest {
    @Test
    void closingReturnsTheMemoryOfAnIncompleteMessage() throws GrpcException {
        Semaphore permits = new Semaphore(100);
        GrpcMessageReader reader = new GrpcMessageReader(100, permits);
        byte[] threeOfNineBytes = {0, 0, 0, 0, 9, 'a', 'b', 'c'};
        assertThat(reader.read(Unpooled.wrappedBuffer(threeOfNineBytes))).isNull();
        assertThat(permits.availablePermits()).isEqualTo(97);
        reader.close();
        assertThat(permits.availablePermits()).isEqualTo(100);
    }
}
