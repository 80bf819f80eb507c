package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Objects;

/// A member's state at one moment, with the messages it sent and received since the previous frame. The stream [Paths#LIVE] has two kinds
/// of events:
///
///     event: frame      data: LiveFrame
///     event: dropped    data: {"frames":N}     N frames were skipped because the client reads too slowly
///
/// With `?cluster=true`, it also has these:
///
///     event: relayed    data: LiveFrame        a frame of another member
///     event: lost       data: {"member":N,"answered":B}     that member sent no frames; repeated about once a second
///
/// @param seq             frame counter; a gap without a `dropped` event means that the member or the stream restarted
/// @param time            ISO-8601 with offset Z
/// @param members         the members as of this member's applied index
/// @param terms           terms of the newest entries, oldest first
/// @param sent            messages sent since the previous frame
/// @param received        messages received since the previous frame
/// @param messagesOmitted number of messages left out of `sent` and `received` because these lists were full
public record LiveFrame(long seq, String time, StatusResponse status, List<Member> members, List<TermRun> terms, List<LiveMessage> sent,
        List<LiveMessage> received, long messagesOmitted) {
    public LiveFrame {
        Objects.requireNonNull(time);
        Objects.requireNonNull(status);
        members = List.copyOf(members);
        terms = List.copyOf(terms);
        sent = List.copyOf(sent);
        received = List.copyOf(received);
    }

    /// A member's newest frames, oldest first.
    public record RecentFrames(long member, List<LiveFrame> frames) {
        public RecentFrames {
            frames = List.copyOf(frames);
        }
    }

    /// Messages between members that differ only in their index, combined into one.
    ///
    /// @param type such as MsgApp
    /// @param term 0 if the type has none
    public record LiveMessage(String type, long from, long to, long term, boolean reject,
            @JsonUnwrapped MessageTotal total) {
        public LiveMessage {
            Objects.requireNonNull(type);
        }
    }

    /// Totals of the combined messages.
    ///
    /// @param index   index of the last message
    /// @param entries total number of entries
    /// @param count   number of messages
    public record MessageTotal(long index, long entries, long count) {
        public MessageTotal {
            if (count < 1) {
                throw new IllegalArgumentException("count must be at least 1");
            }
        }
    }

    /// A range of consecutive entries with the same term.
    ///
    /// @param from the first index
    /// @param to   the last index
    public record TermRun(long from, long to, long term) {
        public TermRun {
            if (from > to) {
                throw new IllegalArgumentException("the range must not be empty");
            }
        }
    }
}
