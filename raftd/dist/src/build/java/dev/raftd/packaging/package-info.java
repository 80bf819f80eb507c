/// Turns the distribution into the files of `target/packages`. The build runs [Packages] from its source.
///
///     target/dist ──> FileTree ──> tarball, DebianPackage, ContainerImage (with SystemFiles) ──> SHA256SUMS
///
/// 1. Order, owners, modes and times in an archive do not depend on the build, so equal inputs give equal packages.
/// 2. No step uses the network, a container engine or root.
///
/// Threads: the packages are written in parallel, each by one thread, and share only immutable values.
@NullMarked
package dev.raftd.packaging;

import org.jspecify.annotations.NullMarked;
