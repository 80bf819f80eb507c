package dev.raftd.ctl.view;

import dev.raftd.MemberIds;
import dev.raftd.ctl.txn.TxnScanner;
import dev.raftd.ctl.txn.TxnSyntaxException;
import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Decodes the contexts of linearizable reads in the text of a Ready. A context has three numbers of eight bytes: the member that asks,
/// a random id of its process, and a counter.
public final class ReadContexts {
    private static final int CONTEXT_BYTES = 3 * Long.BYTES;
    /// Both patterns start at a line, so that they never match inside a user's key or value.
    private static final Pattern MESSAGE = Pattern.compile("(?m)^(\\S+ MsgReadIndex(?:Resp)? [^\"\\n]* EntryNormal )(\".*\")]$");
    private static final Pattern READ_STATES = Pattern.compile("(?m)^ReadStates .*");
    private static final Pattern READ_STATE = Pattern.compile("\\{(\\d+) \\[(\\d{1,3}(?: \\d{1,3}){" + (CONTEXT_BYTES - 1) + "})]}");

    private ReadContexts() {}

    /// Leaves a context of any other form unchanged.
    public static String describe(String ready) {
        String text = MESSAGE.matcher(ready).replaceAll(line -> Matcher.quoteReplacement(line.group(1) + ofQuoted(line.group(2)) + "]"));
        return READ_STATES.matcher(text).replaceAll(line -> Matcher.quoteReplacement(ofReadStates(line.group())));
    }

    private static String ofQuoted(String quoted) {
        try {
            byte[] context = TxnScanner.unquote(quoted).array();
            return context.length == CONTEXT_BYTES ? meaning(ByteBuffer.wrap(context)) : quoted;
        } catch (TxnSyntaxException e) {
            return quoted;
        }
    }

    private static String ofReadStates(String line) {
        return READ_STATE.matcher(line).replaceAll(state -> {
            ByteBuffer context = ByteBuffer.allocate(CONTEXT_BYTES);
            for (String number : state.group(2).split(" ")) {
                context.put((byte) Integer.parseInt(number));
            }
            return "{" + meaning(context) + " at index $1}";
        });
    }

    private static String meaning(ByteBuffer context) {
        return "read #" + Long.toUnsignedString(context.getLong(2 * Long.BYTES)) + " of " + MemberIds.member(context.getLong(0));
    }
}
