package dev.raftd.server.protocol.grpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.util.JsonFormat;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.Route;
import java.nio.charset.StandardCharsets;

/// A unary method that `/v1` serves too: with the gateway's JSON, but with the credentials and errors of `/v1`.
///
/// @param empty an empty request
public record SharedMethod<T extends Message>(Access access, T empty, SharedHandler<T> handler) {
    @FunctionalInterface
    public interface SharedHandler<T> {
        void serve(Caller caller, T request, Reply<Message> reply);
    }

    @SuppressWarnings("unchecked") // a message's parser returns the message's own type
    public Parser<T> parser() {
        return (Parser<T>) empty.getParserForType();
    }

    /// @param name the route's label in metrics
    public Route route(String path, String name) {
        return Route.post(path, name, access, true, (request, exchange) -> {
            request.query();
            handler.serve(exchange.caller(), parse(request.body()), exchange.reply((Message response) -> exchange
                    .respond(JsonBodies.MEDIA_TYPE, response.getSerializedSize(), () -> JsonMessages.body(response))));
        });
    }

    private T parse(byte[] body) throws BadRequestException {
        try {
            JsonGateway.requireFewElements(body);
            Message.Builder message = empty.newBuilderForType();
            // unlike the gateway, this rejects unknown fields: a misspelled "password" would otherwise set the empty one
            JsonFormat.parser().merge(body.length == 0 ? "{}" : new String(body, StandardCharsets.UTF_8), message);
            return parser().parseFrom(message.build().toByteString());
        } catch (InvalidProtocolBufferException | GrpcException e) {
            // the parser's message can quote a password
            throw new BadRequestException(ErrorCode.MALFORMED_JSON, "the body is not a valid " + empty.getDescriptorForType().getName()
                    + "; its fields are " + empty.getDescriptorForType().getFields().stream().map(FieldDescriptor::getName).toList());
        }
    }
}
