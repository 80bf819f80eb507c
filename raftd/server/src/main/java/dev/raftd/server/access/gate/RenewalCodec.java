package dev.raftd.server.access.gate;

import dev.raftd.server.network.net.ListenerRole;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The payloads of [SharedRenewals].
///
///     request  = 1 (caller lease(8 bytes))*
///     caller   = 0                               that of the previous renewal
///              | 1 address credential agent      as in a forwarded call's headers, each after its length (2 bytes)
///     response = seconds(8 bytes)*               for each renewal: its time to live, 0 for no such lease, or below 0 for a refusal
@NullMarked
final class RenewalCodec {
    static final int COUNT_MAX = 512;
    static final long REFUSED = -1;
    /// The lease is overdue, but the CORRUPT alarm prevents its expiry. Release 0.6.0 reads this as [#REFUSED].
    static final long CORRUPT = -2;
    private static final int KIND = 1;
    /// The three lengths, and the credential without its name.
    private static final int CALLER_FRAME_BYTES = 40;
    /// No user has a longer name, but a certificate may. Such a caller is sent without it.
    private static final int USER_LENGTH_MAX = 4 << 10;
    private static final Caller PEER = Caller.of(null, ListenerRole.PEERS);

    record Renewal(Caller caller, long lease) {
        /// At least the encoded size.
        ///
        /// @param previous the caller of the renewal before this one; null for none
        int bytesMax(@Nullable Caller previous) {
            // a character takes up to three bytes, which take four in Base64
            int callerBytes = CALLER_FRAME_BYTES + caller.address().length() + caller.agent().length() + 4 * userLength(caller);
            return 1 + Long.BYTES + (caller.equals(previous) ? 0 : callerBytes);
        }
    }

    private RenewalCodec() {}

    private static int userLength(Caller caller) {
        String user = caller.user();
        return user == null ? 0 : user.length();
    }

    static byte[] encode(List<Renewal> renewals) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.write(KIND);
            Caller previous = null;
            for (Renewal renewal : renewals) {
                boolean isOther = !renewal.caller.equals(previous);
                out.writeBoolean(isOther);
                if (isOther) {
                    previous = renewal.caller;
                    out.writeUTF(previous.address());
                    out.writeUTF(
                            ForwardedCredential.encode(userLength(previous) > USER_LENGTH_MAX ? Credential.ABSENT : previous.credential()));
                    out.writeUTF(previous.agent());
                }
                out.writeLong(renewal.lease);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("a caller is too long", e);
        }
        return bytes.toByteArray();
    }

    /// Empty if the request is invalid, or of another kind.
    static List<Renewal> decode(byte[] request) {
        List<Renewal> renewals = new ArrayList<>();
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(request))) {
            boolean isKnown = in.read() == KIND;
            Caller caller = null;
            while (in.available() > 0) {
                caller = isKnown && in.readBoolean() ? PEER.forwarded(in.readUTF(), in.readUTF(), in.readUTF()) : caller;
                if (caller == null || renewals.size() == COUNT_MAX) {
                    return List.of();
                }
                renewals.add(new Renewal(caller, in.readLong()));
            }
            return List.copyOf(renewals);
        } catch (IOException e) {
            return List.of();
        }
    }

    static byte[] encodeSeconds(long[] seconds) {
        ByteBuffer out = ByteBuffer.allocate(seconds.length * Long.BYTES);
        out.asLongBuffer().put(seconds);
        return out.array();
    }

    /// Null unless the response has this many numbers.
    static long @Nullable [] decodeSeconds(byte[] response, int count) {
        if (response.length != count * Long.BYTES) {
            return null;
        }
        long[] seconds = new long[count];
        ByteBuffer.wrap(response).asLongBuffer().get(seconds);
        return seconds;
    }
}
