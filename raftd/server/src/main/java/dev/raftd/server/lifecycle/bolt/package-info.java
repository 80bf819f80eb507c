/// Reads and writes bbolt's file format, in which etcd keeps its data and its backups.
///
///     page 0, 1   meta: magic, version, page size, root bucket, checksum; the valid one with the higher transaction id applies
///     page 2      list of free pages
///     others      B+ trees: leaf pages with keys and values, branch pages with the first key of each child
///
/// A bucket is a tree; the root bucket holds the others by name. Integers are little-endian. [BoltWriter] writes a file page by page;
/// [BoltReader] visits the entries of a bucket.
///
/// bbolt checks little when it opens a file, and panics later unless these hold: keys are not empty and strictly ascending; a branch has at
/// least two children, each under exactly its first key; all leaves have the same depth; only a root is empty; each page has one owner.
///
/// This package does not interpret the contents of buckets, and opens no files.
///
/// Threads: confined to one at a time.
@NullMarked
package dev.raftd.server.lifecycle.bolt;

import org.jspecify.annotations.NullMarked;
