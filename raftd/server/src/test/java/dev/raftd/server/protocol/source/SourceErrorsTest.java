package dev.raftd.server.protocol.source;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.lifecycle.follow.SourceException.SourceFault;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import org.junit.jupiter.api.Test;

final class SourceErrorsTest {
    private final SourceErrors errors = new SourceErrors("http://source", false, false);

    @Test
    void aUrlIsClosedInAnyLocaleButOnlyIfAllItsAddressesRefuse() {
        ConnectException wrapped = new ConnectException("Failed to connect");
        wrapped.initCause(new ConnectException("Verbindungsaufbau abgelehnt"));
        assertThat(errors.explain(wrapped).fault()).isEqualTo(SourceFault.CLOSED);
        wrapped.addSuppressed(new SocketTimeoutException());
        assertThat(errors.explain(wrapped).fault()).isEqualTo(SourceFault.UNREACHABLE);
    }
}
