package dev.raftd.api;

/// What requests asked of a member, as sums over a period.
///
/// @param writes         those of the requests that went through the log
/// @param writtenBytes   size of the keys and values in those writes
/// @param readBytes      size of the keys and values in responses
/// @param micros         time from accepting the requests to answering them
/// @param errors         requests that failed or were refused
/// @param failedCompares transactions whose condition did not hold
/// @param watches        watches that were opened
/// @param leases         leases that were granted
public record Load(long requests, long writes, long writtenBytes, long readBytes, long micros, long errors, long failedCompares,
        long watches, long leases) {
    public static final Load NONE = new Load(0, 0, 0, 0, 0, 0, 0, 0, 0);
    /// Moving this many bytes costs a member about as much as one small request.
    public static final int BYTES_PER_REQUEST = 4096;

    public Load plus(Load other) {
        return new Load(requests + other.requests, writes + other.writes, writtenBytes + other.writtenBytes, readBytes + other.readBytes,
                micros + other.micros, errors + other.errors, failedCompares + other.failedCompares, watches + other.watches,
                leases + other.leases);
    }

    /// The measure by which loads are ranked: the bytes, plus [#BYTES_PER_REQUEST] for each request.
    public long weight() {
        return requests * BYTES_PER_REQUEST + writtenBytes + readBytes;
    }

    /// This load's share of the weight of a total, rounded.
    public int percentOf(Load total) {
        return total.weight() == 0 ? 0 : (int) Math.round(100.0 * weight() / total.weight());
    }
}
