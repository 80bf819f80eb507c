package dev.raftd.why;

import java.util.List;

/// The [Margin] as `status`, `why` and the page show it.
///
/// @param failuresTolerated see [Margin#failuresTolerated]
/// @param criticalZones     the zones whose loss would stop writes now
/// @param absent            the voters that do not count
/// @param sentence          for example, `1 more voter may fail, but not zone a`
public record MarginReport(int failuresTolerated, List<String> criticalZones, List<Absence> absent, String sentence) {
    public MarginReport {
        criticalZones = List.copyOf(criticalZones);
        absent = List.copyOf(absent);
    }
}
