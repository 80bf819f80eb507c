package dev.raftd.ctl.client;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.ApiJson;
import dev.raftd.api.GetResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.Security;

/// Initializes the client's libraries on a second core, while the first one parses the command line. Both take about equally long.
public final class ClientWarmUp {
    private ClientWarmUp() {}

    /// The mapper of all connections, created at its first use.
    static final class SharedMapper {
        static final ObjectMapper LENIENT = ApiJson.lenient();

        private SharedMapper() {}
    }

    public static void start() {
        Thread.ofPlatform().daemon().name("warm-up").start(ClientWarmUp::run);
    }

    private static void run() {
        try {
            SharedMapper.LENIENT.readValue("{}".getBytes(StandardCharsets.UTF_8), GetResponse.class);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        // OkHttp lists them even for a connection in clear text
        Security.getProviders();
    }
}
