package dev.raftd.server.protocol.etcd;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/// Creates response headers.
///
/// @param term     returns this member's current term
/// @param revision returns the store's current revision
/// @param leader   returns the leader that this member knows, 0 for none
record Headers(long clusterId, long memberId, LongSupplier term, LongSupplier revision, LongSupplier leader) {
    EtcdApi.ResponseHeader now() {
        return at(revision.getAsLong());
    }

    /// Returns a function that replaces the header (field 1) of the leader's encoded response. As in etcd, the response to a forwarded
    /// request names the member that the client contacted, and carries that member's revision from before the request.
    UnaryOperator<byte[]> rewriter(EtcdApi.ResponseHeader header) {
        return response -> {
            try {
                CodedInputStream in = CodedInputStream.newInstance(response);
                in.skipField(in.readTag());
                int headerEnd = in.getTotalBytesRead();
                byte[] rewritten = new byte[CodedOutputStream.computeMessageSize(1, header) + response.length - headerEnd];
                CodedOutputStream out = CodedOutputStream.newInstance(rewritten);
                out.writeMessage(1, header);
                out.write(response, headerEnd, response.length - headerEnd);
                return rewritten;
            } catch (IOException e) {
                throw new IllegalArgumentException("the leader's response has no header", e);
            }
        };
    }

    EtcdApi.ResponseHeader at(long revision) {
        return EtcdApi.ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setMemberId(memberId)
                .setRevision(revision)
                .setRaftTerm(term.getAsLong())
                .setLeaderId(leader.getAsLong())
                .build();
    }
}
