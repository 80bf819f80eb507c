/// Lets both programs receive the signals that stop them, however they were started.
@NullMarked
package dev.raftd.signal;

import org.jspecify.annotations.NullMarked;
