package dev.raftd.server.protocol.grpc;

import com.google.protobuf.Message;
import java.util.function.Supplier;

/// A gRPC method that is also served as JSON.
///
/// @param grpcPath  such as `/etcdserverpb.KV/Put`
/// @param request   returns an empty request; the first call builds the descriptors of the whole API
/// @param response  returns an empty response
/// @param streaming whether the response has one line of JSON per message
public record JsonMethod(String grpcPath, Supplier<Message> request, Supplier<Message> response, boolean streaming) {}
