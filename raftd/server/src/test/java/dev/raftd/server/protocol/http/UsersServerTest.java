package dev.raftd.server.protocol.http;

import static dev.raftd.server.protocol.http.RawHttp2Client.DATA;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_STREAM;
import static dev.raftd.server.protocol.http.RawHttp2Client.HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.frame;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.raftd.api.ApiJson;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;

/// A client port with authentication enabled. Each user's password is its name followed by `-secret`.
abstract class UsersServerTest extends ServerTest {
    static final String OK = "0 ";
    static final String NO_USER = "3 etcdserver: user name is empty";
    static final String OLD_REVISION = "3 etcdserver: revision of auth store is old";
    static final String DENIED = "7 etcdserver: permission denied";
    static final String INVALID_TOKEN = "16 etcdserver: invalid auth token";

    /// Has the role root.
    String root;
    /// Has the role `app`, which may read and write the prefix `app/`.
    String alice;
    /// Has no role.
    String guest;

    @BeforeEach
    void addUsers() throws IOException {
        root = null;
        for (String user : new String[]{"root", "alice", "guest"}) {
            admin("user/add", "{'name':'" + user + "','password':'" + user + "-secret'}");
        }
        admin("role/add", "{'name':'app'}");
        grant("READWRITE", "app/", "app0");
        admin("user/grant", "{'user':'root','role':'root'}");
        admin("user/grant", "{'user':'alice','role':'app'}");
        admin("enable", "{}");
        root = login("root");
        alice = login("alice");
        guest = login("guest");
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    static String basic(String user, String password) {
        return "Basic " + base64(user + ":" + password);
    }

    static JsonNode json(RawClient.Response response) throws IOException {
        return ApiJson.lenient().readTree(response.body());
    }

    /// @param body JSON with single quotes
    static String request(@Nullable String authorization, String methodAndTarget, String body) {
        return withHeader(RawClient.request(methodAndTarget, body.replace('\'', '"')), "Authorization", authorization);
    }

    static String withHeader(String request, String name, @Nullable String value) {
        int end = request.indexOf("\r\n") + 2;
        return value == null ? request : request.substring(0, end) + name + ": " + value + "\r\n" + request.substring(end);
    }

    RawClient.Response as(@Nullable String authorization, String methodAndTarget, String body) throws IOException {
        return RawClient.ask(port, request(authorization, methodAndTarget, body));
    }

    RawClient.Response as(@Nullable String authorization, String methodAndTarget) throws IOException {
        return as(authorization, methodAndTarget, "");
    }

    JsonNode admin(String method, String body) throws IOException {
        RawClient.Response response = as(root, "POST /v1/auth/" + method, body);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return json(response);
    }

    /// Gives the role `app` a permission.
    void grant(String type, String key, String end) throws IOException {
        admin("role/grant",
                "{'name':'app','perm':{'permType':'" + type + "','key':'" + base64(key) + "','range_end':'" + base64(end) + "'}}");
    }

    String login(String user) throws IOException {
        return admin("authenticate", "{'name':'" + user + "','password':'" + user + "-secret'}").get("token").asText();
    }

    /// The gRPC code and message of a call through the gateway.
    String v3(@Nullable String token, String path, String body) throws IOException {
        RawClient.Response response = as(token, "POST /v3/" + path, body);
        JsonNode error = json(response).path("error").isObject() ? json(response).get("error") : json(response);
        return response.status() == 200 ? OK : error.get("code") + " " + error.get("message").asText();
    }

    /// The gRPC code and message of a call.
    static String grpc(int port, String path, MessageLite request, String... metadata) throws IOException {
        return grpc(new Socket(InetAddress.getLoopbackAddress(), port), path, request, metadata);
    }

    static String grpc(Socket socket, String path, MessageLite request, String... metadata) throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(socket)) {
            return status(client.send(RawHttp2Client.join(frame(HEADERS, END_HEADERS, 1, RawHttp2Client.call(path, metadata)),
                    frame(DATA, END_STREAM, 1, framed(request)))).end(1));
        }
    }

    static String status(RawHttp2Client.Frame end) {
        return end.grpcStatus() + " " + URLDecoder.decode(end.headers().get("grpc-message", "").toString(), StandardCharsets.UTF_8);
    }

    static byte[] framed(MessageLite message) {
        return RawHttp2Client.message(0, message.getSerializedSize(), message.toByteArray());
    }

    /// The result of reading `app/a` over gRPC.
    String range(String... metadata) throws IOException {
        return grpc(port, "/etcdserverpb.KV/Range", EtcdApi.RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("app/a")).build(),
                metadata);
    }

    /// An open `Watch` call.
    final class WatchCall implements AutoCloseable {
        private final RawHttp2Client client;

        WatchCall(String... metadata) throws IOException {
            this(new Socket(InetAddress.getLoopbackAddress(), port), metadata);
        }

        WatchCall(Socket socket, String... metadata) throws IOException {
            client = new RawHttp2Client(socket);
            client.send(frame(HEADERS, END_HEADERS, 1, RawHttp2Client.call("/etcdserverpb.Watch/Watch", metadata)));
        }

        EtcdApi.WatchResponse create(String key, String end) throws IOException {
            client.send(frame(DATA, 0, 1, framed(EtcdApi.WatchRequest.newBuilder().setCreateRequest(EtcdApi.WatchCreateRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(key)).setRangeEnd(ByteString.copyFromUtf8(end))).build())));
            return next();
        }

        private byte[] received = {};

        EtcdApi.WatchResponse next() throws IOException {
            if (received.length == 0) {
                received = client.await(DATA).payload();
            }
            // a frame can hold several of these small messages
            int end = 5 + ByteBuffer.wrap(received).getInt(1);
            byte[] message = Arrays.copyOfRange(received, 5, end);
            received = Arrays.copyOfRange(received, end, received.length);
            return EtcdApi.WatchResponse.parseFrom(message);
        }

        @Override
        public void close() throws IOException {
            client.close();
        }
    }
}
