package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

/// What requests asked of a member, as sums over a period.
///
/// @param writtenBytes size of the keys and values in writes
/// @param readBytes    size of the keys and values in responses, without those of watches
/// @param watches      watches that were opened
/// @param leases       leases that were granted
/// @param scannedKeys  keys of large ranges that had to be sorted or filtered, whatever the size of the response
public record Load(@JsonUnwrapped Calls calls, long writtenBytes, long readBytes, long watches, long leases, long scannedKeys) {
    public static final Load NONE = new Load(new Calls(0, 0, 0, 0, 0), 0, 0, 0, 0, 0);
    /// Moving this many bytes costs a member about as much as one small request.
    public static final int BYTES_PER_REQUEST = 4096;
    public static final int BYTES_PER_SCANNED_KEY = 16;

    /// @param writes         those of the requests that were meant for the log
    /// @param micros         time from accepting the requests to answering them
    /// @param errors         requests that failed or were refused
    /// @param failedCompares transactions whose condition did not hold
    public record Calls(long requests, long writes, long micros, long errors, long failedCompares) {}

    public long requests() {
        return calls.requests;
    }

    public long writes() {
        return calls.writes;
    }

    public long micros() {
        return calls.micros;
    }

    public long errors() {
        return calls.errors;
    }

    public long failedCompares() {
        return calls.failedCompares;
    }

    public Load plus(Load other) {
        return new Load(
                new Calls(requests() + other.requests(), writes() + other.writes(), micros() + other.micros(), errors() + other.errors(),
                        failedCompares() + other.failedCompares()),
                writtenBytes + other.writtenBytes, readBytes + other.readBytes, watches + other.watches, leases + other.leases,
                scannedKeys + other.scannedKeys);
    }

    /// The measure by which loads are ranked: the bytes, plus [#BYTES_PER_REQUEST] for each request and
    /// [#BYTES_PER_SCANNED_KEY] for each scanned key.
    public long weight() {
        return requests() * BYTES_PER_REQUEST + writtenBytes + readBytes + scannedKeys * BYTES_PER_SCANNED_KEY;
    }

    /// This load's share of the weight of a total, rounded.
    public int percentOf(Load total) {
        return total.weight() == 0 ? 0 : (int) Math.round(100.0 * weight() / total.weight());
    }
}
