package dev.raftd.server.lifecycle.follow;

import dev.raftd.api.Advice;
import dev.raftd.api.ByteSizes;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.SwitchAttempt;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What would break if the source's clients used the copy. Each warning ends with the next step.
final class SwitchWarnings {
    static final String ALARM_NEXT = "resolve it there, unless it is the fence (CORRUPT) of another copy that has replaced the source";
    /// As in the diagnosis of a store that fills up.
    private static final double FILL_MAX = 0.9;

    private SwitchWarnings() {}

    static List<String> ofStore(StoreState store, FollowState.Peaks peaks, CopySettings.MemberLimits limits) {
        List<String> warnings = new ArrayList<>();
        if (isNear(store.countedBytes(), store.quotaBytes())) {
            warnings.add("the store has " + ByteSizes.rounded(store.countedBytes()) + ", and the quota is "
                    + ByteSizes.rounded(store.quotaBytes()) + "; raise --quota on all members");
        }
        long indexBytesMax = store.indexBytesMax(limits.indexBytes());
        if (isNear(store.countedIndexBytes(), indexBytesMax)) {
            warnings.add("the index has " + ByteSizes.rounded(store.countedIndexBytes()) + ", and its limit is "
                    + ByteSizes.rounded(indexBytesMax) + "; give all members a larger heap, and a larger --index-limit if it is set");
        }
        if (peaks.bytes() > limits.requestBytes()) {
            warnings.add("a write to the source had " + peaks.bytes() + " bytes, but this cluster accepts " + limits.requestBytes()
                    + "; raise --max-request-bytes");
        }
        if (peaks.puts() > limits.operations()) {
            warnings.add("a transaction on the source had " + peaks.puts() + " puts, but this cluster accepts " + limits.operations()
                    + "; raise --max-txn-ops");
        }
        return warnings;
    }

    private static boolean isNear(long bytes, long limit) {
        return limit > 0 && bytes >= FILL_MAX * StoreState.fullBytes(limit);
    }

    static List<String> ofSource(SourceMember.Facts facts, long sourceQuota, int voters, CopyContext copy) {
        List<String> warnings = new ArrayList<>();
        if (copy.host().voters() < voters) {
            warnings.add("the source has " + voters + " voters, but this cluster has " + copy.host().voters()
                    + "; add members with 'raftctl members add'");
        }
        long quota = copy.host().state().quotaBytes();
        if (quota > 0 && quota < sourceQuota) {
            warnings.add("the source may grow to " + ByteSizes.exact(sourceQuota) + ", but this cluster only to "
                    + ByteSizes.exact(quota) + "; raise --quota on all members");
        }
        if (!copy.settings().limits().hasTls() && copy.urls().stream().anyMatch(url -> url.startsWith("https:"))) {
            warnings.add("the source uses TLS, but this member serves its clients without; add --cert-file and --key-file, and use https");
        }
        sourceAlarms(facts, copy.follow().attempt()).forEach(alarm -> warnings.add(alarm.fault() + "; " + alarm.next()));
        Optional.ofNullable(facts.versionWarning()).ifPresent(warnings::add);
        if (facts.version().startsWith("3.4.")) {
            warnings.add("etcd 3.4 does not report changes of users and roles; run 'raftctl follow verify' to copy them, "
                    + "change none during the switch, and enable authentication only afterwards");
        }
        return warnings;
    }

    /// raftctl 0.6.0 finds these among the warnings by their first five words.
    static List<Advice> sourceAlarms(SourceMember.Facts facts, @Nullable SwitchAttempt attempt) {
        return alarms(facts, attempt).stream()
                .map(alarm -> new Advice("the source has the alarm " + alarm + ", which is not copied", ALARM_NEXT)).toList();
    }

    /// The source's alarms, without the fences of this copy.
    static List<String> alarms(SourceMember.Facts facts, @Nullable SwitchAttempt attempt) {
        List<String> alarms = new ArrayList<>();
        if (facts.hasSpaceAlarm()) {
            alarms.add("NOSPACE");
        }
        if (facts.corruptIds().stream().anyMatch(id -> attempt == null || !(id == attempt.fence() || attempt.hasAbandoned(id)))) {
            alarms.add("CORRUPT");
        }
        return alarms;
    }
}
