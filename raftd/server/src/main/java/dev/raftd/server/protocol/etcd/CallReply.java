package dev.raftd.server.protocol.etcd;

import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.protocol.grpc.GrpcCall;
import dev.raftd.server.protocol.grpc.GrpcException;
import dev.raftd.server.protocol.grpc.GrpcStatus;

/// Answers a call with the replica's reply: a failure becomes a status, and a value becomes the response. The response is created on
/// the call's event loop, because replies often arrive on the raft loop, which should not do that work.
final class CallReply {
    private CallReply() {}

    /// Creates the response for a value. May throw an exception that ends the call with its status.
    @FunctionalInterface
    interface ValueReply<T> {
        void answer(T value) throws GrpcException;
    }

    static <T> Reply<T> of(GrpcCall call, ValueReply<T> answer) {
        return Reply.on(call::execute, result -> {
            switch (result) {
                case Result.Ok<T>(T value) -> answer(call, answer, value);
                case Result.Failed<T> failed -> call.end(EtcdErrors.of(failed.failure()));
            }
        });
    }

    private static <T> void answer(GrpcCall call, ValueReply<T> answer, T value) {
        try {
            answer.answer(value);
        } catch (GrpcException e) {
            call.end(e.status());
        } catch (RuntimeException e) {
            // a call that never ends would keep its share of the limits
            call.end(GrpcStatus.INTERNAL_ERROR);
            throw e;
        }
    }

    /// A step of serving a call.
    @FunctionalInterface
    interface CallStep {
        void run() throws GrpcException;
    }

    /// Runs a step. If the step throws a [GrpcException], ends the call with that exception's status.
    static void run(GrpcCall call, CallStep step) {
        try {
            step.run();
        } catch (GrpcException e) {
            call.end(e.status());
        }
    }
}
