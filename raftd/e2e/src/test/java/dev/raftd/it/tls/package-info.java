/// Offers the same certificates, files and hellos to raftd and to etcd, and compares their verdicts.
package dev.raftd.it.tls;
